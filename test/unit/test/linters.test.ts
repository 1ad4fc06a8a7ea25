import assert from "node:assert/strict";
import { readArguments } from "../../runner/arguments.ts";
import { lintScripts, projectScripts } from "../../runner/linters.ts";
import { fakeProgramsOnPath } from "../fakes.ts";

const SCRIPTS = projectScripts().slice(0, 2);

describe("the linters of shell scripts", () => {
  const { program } = fakeProgramsOnPath();

  function install(name: string, version: string, exitCode: number): void {
    program(name, `[ "$1" = --version ] || exit ${exitCode}\necho 'version: ${version}'`);
  }
  async function failedLinters(...args: string[]): Promise<string[]> {
    const { failures } = await lintScripts(SCRIPTS, readArguments(args).isStrict);
    return failures.map(({ title }) => title);
  }

  it("fail every run with the findings of a tested version", async () => {
    install("shellcheck", "0.11.0", 1);
    install("shfmt", "v3.8.0", 1);
    assert.deepEqual(await failedLinters(), ["shellcheck", "shfmt"]);
  });

  it("fail only the gate and a release with the findings of an untested version", async () => {
    install("shellcheck", "0.99.0", 1);
    install("shfmt", "(devel)", 1);
    for (const args of [[], ["--all"]]) assert.deepEqual(await failedLinters(...args), []);
    for (const tier of ["--gate", "--release"])
      assert.deepEqual(await failedLinters(tier), ["shellcheck", "shfmt"]);
  });

  it("pass the gate if an untested version finds nothing", async () => {
    install("shellcheck", "0.99.0", 0);
    install("shfmt", "4.0.0", 0);
    assert.deepEqual(await lintScripts(SCRIPTS, true), { passed: 2, failures: [] });
  });
});
