// @ts-check
// Plain JavaScript without dependencies, because it runs when those are missing.
import { existsSync, readFileSync } from "node:fs";

const PROJECT = new URL("..", import.meta.url);

/** @param {URL} file */
const readJson = (file) => JSON.parse(readFileSync(file, "utf8"));

/**
 * The project's direct dependencies that are not installed in the version of package-lock.json.
 * @returns {string[]}
 */
function outdatedPackages() {
  const { packages } = readJson(new URL("package-lock.json", PROJECT));
  const { dependencies, devDependencies } = packages[""];
  return Object.keys({ ...dependencies, ...devDependencies }).filter((name) => {
    const locked = packages[`node_modules/${name}`];
    const manifest = new URL(`node_modules/${name}/package.json`, PROJECT);
    return !existsSync(manifest) || (!locked.link && readJson(manifest).version !== locked.version);
  });
}

/**
 * Explains an unexpected error if the installed packages are outdated, as after `git pull`. Nothing
 * is refused beforehand, so commands that do not use those packages keep working.
 * @param {unknown} error
 * @returns {string | undefined}
 */
export function packagesProblem(error) {
  let outdated;
  try {
    outdated = outdatedPackages();
  } catch {
    // An unreadable lock file must not replace the error that the caller is about to show.
    return undefined;
  }
  if (outdated.length === 0) return undefined;
  const cause = error instanceof Error ? error.message : String(error);
  return `npm packages are missing or outdated (${outdated.join(", ")}); run npm run setup\nCause: ${cause}`;
}
