// This file is plain JavaScript and imports no npm package, because it must run when the npm
// packages are missing.
import { existsSync, readFileSync } from "node:fs";

const PROJECT = new URL("..", import.meta.url);

/** @param {URL} file */
const readJson = (file) => JSON.parse(readFileSync(file, "utf8"));

/**
 * Returns the project's direct dependencies that are missing, or installed in a different version
 * than package-lock.json specifies.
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
 * Returns a message that blames an unexpected error on outdated npm packages, for example after
 * `git pull`. Returns undefined if the packages are up to date. The packages are checked only after
 * an error, so that commands that do not use the outdated packages keep working.
 * @param {unknown} error
 * @returns {string | undefined}
 */
export function packagesProblem(error) {
  let outdated;
  try {
    outdated = outdatedPackages();
  } catch {
    // If package-lock.json is unreadable, outdated npm packages cannot be detected, so let the
    // caller show the error that it was trying to explain.
    return undefined;
  }
  if (outdated.length === 0) return undefined;
  const cause = error instanceof Error ? error.message : String(error);
  return (
    `npm packages are missing or outdated (${outdated.join(", ")}); ` +
    `run npm run setup\nCause: ${cause}`
  );
}
