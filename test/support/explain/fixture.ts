import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { bringImages } from "../images/bring.ts";
import { packedCommand } from "../package/packed.ts";
import { makeWorld, type World } from "../world.ts";

export interface Fault {
  readonly id: string;
  readonly title: string;
  readonly fix?: string;
  readonly caution?: string;
  readonly connectTo?: string;
}

export interface ExplainResult {
  readonly faults: readonly Fault[];
  readonly untested?: readonly string[];
  readonly lost?: { readonly last?: string; readonly next?: string; readonly reply: boolean };
  readonly code: number;
  readonly text: string;
}

export type Fixture = ReturnType<typeof fixtureIn>;

/**
 * Returns helpers that run `lab explain` and shell scripts as root in a world (an isolated engine).
 * The scripts can call `lab` and the functions of fixture.sh.
 */
export function fixtureIn(
  { inside: [program = "", ...args] }: World,
  env: NodeJS.ProcessEnv,
  command = "node lab/main.js",
) {
  const prelude = `. test/support/explain/fixture.sh; lab() { ${command} "$@"; }`;
  const sh = (script: string) =>
    run(program, [...args, "sh", "-euc", `${prelude}\n${script}`], { cwd: PROJECT, env });
  const explain = async (words: string, prefix = ""): Promise<ExplainResult> => {
    const { stdout, stderr, code } = await sh(`${prefix} ${command} explain ${words} --json`).then(
      (stdout) => ({ stdout, code: 0 }),
      (error) => error,
    );
    assert.notEqual(stdout, "", stderr);
    const told = JSON.parse(stdout);
    assert.equal(code, told.code);
    return told;
  };
  /**
   * Asserts that `lab explain` reports exactly one finding, with the given id, and returns the
   * finding.
   */
  const finds = async (words: string, id: string, prefix = "") => {
    const { faults, code, text } = await explain(words, prefix);
    assert.deepEqual([faults.map((each) => each.id), code], [[id], 1], text);
    return faults[0] ?? assert.fail(text);
  };
  return {
    sh,
    explain,
    finds,
    /**
     * Asserts that `lab explain` finds no fault, and returns the command's notes on what it could
     * not test.
     */
    async isHealthy(words: string) {
      const { faults, code, text, untested } = await explain(words);
      assert.deepEqual([faults, code], [[], 0], text);
      return untested?.join("; ") ?? "";
    },
    /** Asserts that `lab explain` reports only the finding `id`, and returns the finding's fix. */
    names: async (words: string, id: string) =>
      (await finds(words, id)).fix ?? assert.fail(`${id} has no fix`),
  };
}

/**
 * Builds the networks and containers of fixture.sh in a new world. The fixture runs the package's
 * command, which has the same code as `lab` and starts in a fraction of the time.
 */
export async function buildFixture(): Promise<{ world: World; fixture: Fixture }> {
  const [IMAGE] = await bringImages(["tiny"]);
  const world = await makeWorld();
  const fixture = fixtureIn(world, { IMAGE }, `node ${await packedCommand()}`);
  await fixture.sh("build");
  return { world, fixture };
}
