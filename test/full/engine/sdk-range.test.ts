import assert from "node:assert/strict";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { VERSIONS } from "../../../toolchain/versions.ts";
import { copyCheckout } from "../../support/clone.ts";
import { scratchFolder } from "../../support/workshop.ts";

const manifest = JSON.parse(readFileSync(join(PROJECT, "package.json"), "utf8"));
const range: string = manifest.peerDependencies["@pulumi/pulumi"];
/**
 * The package's runtime dependencies, to be installed next to the Pulumi SDK. One test loads a
 * released version of the components from the Git history, and those components look for their
 * dependencies only there.
 */
const LIBRARIES = Object.keys(manifest.dependencies).map(
  (name) => `${name}@${manifest.devDependencies[name]}`,
);

/**
 * Test files, each with phrases from the titles of the tests to run. The empty phrase selects the
 * whole file. Together, the selected tests use everything in components/internal/pulumi/sdk.ts.
 */
const TESTS = {
  "test/unit/components/internal/pulumi/sdk.test.ts": [""],
  "test/gate/container-data.test.ts": ["saved plan", "cannot be made"],
  "test/full/engine/container-steps.test.ts": [
    "as an output",
    "an alias",
    "ignores it",
    "five times",
    "after a restart",
  ],
  "test/full/engine/container-running.test.ts": ["continue-on-error"],
  "test/full/engine/container-providers.test.ts": ["registryAuth", "not known"],
};

/** `lacks` has phrases from the titles of the tests that need a newer SDK. */
const SDKS = [
  // This SDK has no mark for a reported error, so it prints the trace of each late call.
  { which: "oldest", version: range.replace("^", ""), lacks: ["skip the trace of a call"] },
  { which: "newest", version: range, lacks: [] },
];

/**
 * Runs the tests whose titles have any of the phrases and none of `excluded`, and asserts that each
 * phrase had a test.
 */
async function assertPass(
  cwd: string,
  file: string,
  phrases: readonly string[],
  excluded: readonly string[],
): Promise<void> {
  const exclusions = excluded.map((phrase) => `(?!.*${phrase})`).join("");
  const report = join(scratchFolder(), "report.json");
  const mocha = [
    join(PROJECT, "node_modules/mocha/bin/mocha.js"),
    "--no-config",
    "--no-package",
    "--exit",
    "--pass-on-failing-test-suite",
    "--reporter=json",
    `--reporter-option=output=${report}`,
    `--grep=^${exclusions}.*(${phrases.join("|")})`,
    file,
  ];
  await run(process.execPath, mocha, { cwd, env: { GIT_DIR: join(PROJECT, ".git") } });
  const { passes, failures } = JSON.parse(readFileSync(report, "utf8"));
  assert.equal(failures.length, 0, JSON.stringify(failures, undefined, 2));
  const titles: string[] = passes.map(({ fullTitle }: { fullTitle: string }) => fullTitle);
  for (const phrase of phrases) {
    const hasTest = titles.some((title) => title.includes(phrase));
    assert.ok(hasTest, `no title in ${file} has the phrase "${phrase}"`);
  }
}

describe("the adapter for Pulumi's SDK", function () {
  this.timeout(900_000);
  for (const { which, version, lacks } of SDKS) {
    it(`works with the ${which} @pulumi/pulumi version in the peer dependency range`, async () => {
      // Packages that are not installed in the copy resolve to the project's node_modules, which is
      // symlinked one folder up.
      const above = scratchFolder();
      const cwd = join(above, "dockernet");
      mkdirSync(cwd);
      writeFileSync(join(cwd, "package.json"), "{}");
      const peers = Object.entries({ ...VERSIONS, pulumi: version }).map(
        ([name, each]) => `@pulumi/${name}@${each}`,
      );
      await run("npm", ["install", "--ignore-scripts", "--no-audit", ...peers, ...LIBRARIES], {
        cwd,
      });
      symlinkSync(join(PROJECT, "node_modules"), join(above, "node_modules"));
      await copyCheckout(cwd);
      for (const [file, phrases] of Object.entries(TESTS))
        await assertPass(cwd, file, phrases, lacks);
    });
  }
});
