import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { satisfies } from "semver";
import { run } from "../../components/internal/util/run.ts";
import manifest from "../../package.json" with { type: "json" };
import { copyCheckout } from "./clone.ts";
import { installStock, pathWith, type Stock } from "./stock.ts";
import { scratchFolder } from "./workshop.ts";

const TARBALL = `${manifest.name}-${manifest.version}.tgz`;
const LOAD_PROGRAM =
  "node --input-type=module --eval 'console.log(typeof (await import(process.argv[1])).default)' ./main.js";

/**
 * Defines tests of the first commands that a user runs in a fresh clone, with the given versions of
 * Node.js and npm.
 */
export function describeFirstCommands(stock: Stock): void {
  describe(`a fresh clone with Node.js ${stock.node} and npm ${stock.npm}`, function () {
    this.timeout(600_000);
    const clone = scratchFolder();
    let PATH: string;
    const shell = (commands: string) =>
      run("sh", ["-euc", commands], { cwd: clone, env: { PATH } });
    const filesOf = async (tarball: string) =>
      (await shell(`tar -tzf ${tarball}`)).split("\n").sort();

    before(async () => {
      await copyCheckout(clone);
      PATH = pathWith(await installStock(stock));
      assert.equal(await shell("node --version; npm --version"), `v${stock.node}\n${stock.npm}`);
    });

    it("provides the commands lab and pulumi after npm run setup", async () => {
      await shell("npm run setup");
      assert.match(await shell("npx --no -- lab --help"), /\bverify\b/);
      assert.match(await shell("npx --no -- pulumi preview --help"), /--expect-no-changes/);
    });

    if (!satisfies(stock.node, manifest.engines.node)) {
      it("runs npx dockernet, for which npm starts the prepare script", async () => {
        assert.match(await shell("npx --no -- dockernet --help"), /\bexplain\b/);
      });

      it("refuses to load main.js, with a command after which the program loads", async () => {
        const refusal = await shell(`${LOAD_PROGRAM} 2>&1 || :`);
        const [advice] = /export PATH=.*:\$PATH/.exec(refusal) ?? assert.fail(refusal);
        assert.equal(await shell(`${advice}\n${LOAD_PROGRAM}`), "function");
      });
      return;
    }

    it("loads main.js with this Node.js, as a user's own Pulumi CLI would", async () => {
      assert.equal(await shell(LOAD_PROGRAM), "function");
    });

    it("packs the compiled components with npm run build, and the same files with npm pack", async () => {
      mkdirSync(join(clone, "dist"), { recursive: true });
      writeFileSync(join(clone, "dist", "outdated.js"), "");
      await shell("npm run build; npm pack");
      const built = await filesOf(`.dockernet/package/${TARBALL}`);
      assert.ok(built.includes("package/dist/index.js"));
      assert.deepEqual(await filesOf(TARBALL), built);
    });
  });
}
