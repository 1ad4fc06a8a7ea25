import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { packed } from "../../../../../components/internal/shell/packed.ts";
import {
  readScript,
  withoutComments,
} from "../../../../../components/internal/shell/scriptText.ts";
import {
  withoutEndComments,
  withoutUnusedFunctions,
} from "../../../../../components/internal/shell/trimmed.ts";
import { run } from "../../../../../components/internal/util/run.ts";
import { PROJECT } from "../../../../../toolchain/environment.ts";

const stepScripts = (): string[] =>
  globSync(join(PROJECT, "{components,stacks}/**/*.sh"))
    .map((file) => withoutComments(readScript(pathToFileURL(file))))
    .filter((script) => /^up\(\)/m.test(script))
    .map(withVerbs);

/** Returns a script without comments and layout, and throws if the script has a syntax error. */
const minified = (script: string) => run("shfmt", ["--minify"], { input: script });
const functionsIn = (script: string): string[] => script.match(/^\w+(?=\(\) )/gm) ?? [];

describe("the code of our own steps", function () {
  this.timeout(120_000);

  it("keeps what is called directly, through another function or by a computed name", () => {
    const kept = [
      "direct() {\n  cat <<'END'\n}\nEND\n  inner\n}\n",
      "inner() (\n  :\n)\n",
      "start_nohup() { :; }\n",
    ].join("");
    const unused = "lonely() {\n  cat <<END\n}\nEND\n  loop\n}\nloop() { lonely; }\n";
    const calls = 'direct\n"start_$SUPERVISOR"\n';
    assert.equal(withoutUnusedFunctions(unused + kept + calls), kept + calls);
  });

  it("loses only comments, and whole functions that no remaining text names", async () => {
    const scripts = stepScripts();
    assert.ok(scripts.length > 20);
    for (const script of scripts) {
      const code = withoutEndComments(script);
      assert.equal(await minified(code), await minified(script));
      const trimmed = withoutUnusedFunctions(code);
      await minified(trimmed);
      const kept = functionsIn(trimmed);
      const words = new Set(trimmed.match(/\w+/g));
      const missed = functionsIn(code).filter((name) => words.has(name) && !kept.includes(name));
      assert.deepEqual(missed, []);
      // A name that is computed in any other way would not keep its functions.
      assert.doesNotMatch(script, /^ *"?\$\{\w+\}_\w+/m);
    }
  });

  for (const machine of ["host", "workstation"] as const)
    it(`runs on a ${machine} with its arguments after packing, and not at all if damaged`, async () => {
      const script = packed(`echo "$1 '\\\\ é"; exit "$2"`, machine);
      const start = (input: string, code: string) => run("sh", ["-s", "up", code], { input });
      assert.equal(await start(script, "0"), "up '\\ é");
      await assert.rejects(start(script, "7"), { code: 7 });
      await assert.rejects(start(script.replace(/.{8}' \|/, "AAAAAAAA' |"), "0"), { stdout: "" });
    });
});
