import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { parseArgs } from "node:util";
import { quoteIfNeeded } from "../../components/internal/util/quote.ts";
import { run } from "../../components/internal/util/run.ts";
import { PROJECT } from "../environment.ts";
import { main } from "../main.ts";
import { stream } from "../run.ts";
import { SetupError } from "../step.ts";
import { buildPackage, PACKAGE } from "./build.ts";
import { remainingReleaseSteps } from "./readiness.ts";

/**
 * The npm arguments that run the tests for a release. `--resume` reuses the test results already
 * recorded for this commit, including failures.
 */
const TESTS = ["test", "--", "--release", "--resume"];

/**
 * Builds and packs the npm package, prints what would be published, and runs all tests:
 * `npm run release -- --dry-run`. The command never publishes.
 */
await main(async () => {
  const { values } = parseArgs({ options: { "dry-run": { type: "boolean", default: false } } });
  if (!values["dry-run"]) {
    throw new SetupError(
      "npm run release publishes nothing; " +
        "run npm run release -- --dry-run, then npm publish with the tarball it names",
    );
  }
  process.chdir(PROJECT);
  const tarball = await buildPackage(PACKAGE);

  const { name, version, path, size, unpackedSize, files } = tarball;
  const groupOf = (file: string) => file.replace(/\/.*/, "/");
  const kB = (bytes: number) => `${Math.ceil(bytes / 1000)} kB`;
  const place = relative(PROJECT, path);
  console.log(`Package:   ${name} ${version}`);
  console.log(
    `Tarball:   ${place}, ${kB(size)}, unpacked ${kB(unpackedSize)}, ${files.length} files`,
  );
  for (const group of new Set(files.map((file) => groupOf(file.path)))) {
    const members = files.filter((file) => groupOf(file.path) === group);
    const bytes = members.reduce((total, member) => total + member.size, 0);
    const count = members.length > 1 ? `, ${members.length} files` : "";
    console.log(`           ${group.padEnd(14)} ${kB(bytes).padStart(7)}${count}`);
  }
  const open = remainingReleaseSteps({
    version,
    changes: await run("git", ["status", "--porcelain"]),
    tags: (await run("git", ["tag", "--points-at", "HEAD"])).split("\n"),
    changelog: readFileSync(join(PROJECT, "CHANGELOG.md"), "utf8"),
  });
  for (const step of open) console.log(`To do:     ${step}`);
  if (open.length > 0) {
    console.log(
      "Dry run:   nothing was published. Complete these steps, " +
        "then repeat the command to run all tests",
    );
    return 0;
  }
  if ((await stream("npm", TESTS)) !== 0)
    throw new SetupError(`npm ${TESTS.join(" ")} failed (see the output above)`);
  console.log(`Dry run:   nothing was published. To publish: npm publish ${quoteIfNeeded(place)}`);
  return 0;
});
