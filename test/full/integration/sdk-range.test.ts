import assert from "node:assert/strict";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/lib/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { VERSIONS } from "../../../toolchain/versions.ts";
import { copyCheckout } from "../../support/clone.ts";
import { scratchFolder } from "../../support/workshop.ts";

const manifest = JSON.parse(readFileSync(join(PROJECT, "package.json"), "utf8"));
const range: string = manifest.peerDependencies["@pulumi/pulumi"];
/**
 * The components of a release, which one test loads from the Git history, look for their packages
 * only beside the SDK.
 */
const LIBRARIES = Object.keys(manifest.dependencies).map(
  (name) => `${name}@${manifest.devDependencies[name]}`,
);

/** Together they use everything in components/lib/pulumi/sdk.ts. */
const TESTS = {
  "test/unit/components/sdk.test.ts": ".",
  "test/gate/container-data.test.ts":
    "saved plan|as an output|cannot be made|an alias|ignores it|five times|after a restart",
  "test/full/integration/container-running.test.ts": "continue-on-error",
  "test/full/integration/container-providers.test.ts": "registryAuth|not known",
};

describe("the adapter for Pulumi's SDK", function () {
  this.timeout(900_000);
  for (const [which, version] of Object.entries({
    oldest: range.replace("^", ""),
    newest: range,
  })) {
    it(`works with the ${which} version of the peer range`, async () => {
      // Packages that are not Pulumi's are found one folder up.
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
      for (const [file, titles] of Object.entries(TESTS)) {
        const mocha = [
          join(PROJECT, "node_modules/mocha/bin/mocha.js"),
          "--no-config",
          "--no-package",
          "--exit",
          "--fail-zero",
          "--grep",
          titles,
          file,
        ];
        await run(process.execPath, mocha, { cwd, env: { GIT_DIR: join(PROJECT, ".git") } }).catch(
          (error) => assert.fail(`${error.stdout}${error.stderr}`),
        );
      }
    });
  }
});
