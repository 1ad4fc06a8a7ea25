import assert from "node:assert/strict";
import { PROJECT } from "../../../toolchain/environment.ts";
import { run } from "../../../toolchain/run.ts";
import type { World } from "../world.ts";

export interface Told {
  readonly faults: readonly { readonly id: string; readonly title: string; readonly fix?: string }[];
  readonly lost?: { readonly last?: string; readonly next?: string; readonly reply: boolean };
  readonly code: number;
  readonly text: string;
}

export type Scene = ReturnType<typeof sceneIn>;

/** A root shell in a world, with the functions of scene.sh and the command `lab`. */
export function sceneIn({ inside: [program = "", ...args] }: World, env: NodeJS.ProcessEnv) {
  const prelude = '. test/support/explain/scene.sh; lab() { node lab/main.js "$@"; }';
  const sh = (script: string) => run(program, [...args, "sh", "-euc", `${prelude}\n${script}`], { cwd: PROJECT, env });
  const explain = async (words: string, prefix = ""): Promise<Told> => {
    const { stdout, stderr, code } = await sh(`${prefix} node lab/main.js explain ${words} --json`).then(
      (stdout) => ({ stdout, code: 0 }),
      (error) => error,
    );
    assert.notEqual(stdout, "", stderr);
    const told = JSON.parse(stdout);
    assert.equal(code, told.code);
    return told;
  };
  return {
    sh,
    explain,
    async isHealthy(words: string) {
      const { faults, code, text } = await explain(words);
      assert.deepEqual([faults, code], [[], 0], text);
    },
    /** Asserts that this is the only finding, and returns its fix. */
    async names(words: string, id: string) {
      const { faults, code, text } = await explain(words);
      assert.deepEqual([faults.map((each) => each.id), code], [[id], 1], text);
      return faults[0]?.fix ?? assert.fail(text);
    },
  };
}
