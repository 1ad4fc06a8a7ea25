import assert from "node:assert/strict";
import type { Cause } from "./causes.ts";
import type { Scene } from "./scene.ts";

/** The question after the advice `connect to X`, which keeps the port if it names none. */
function redirected(ask: string, target: string): string {
  const [sender, former = ""] = ask.split(" ");
  return `${sender} ${target}${target.includes(":") ? "" : (/:\d+/.exec(former)?.[0] ?? "")}`;
}

/** A test that `explain` names a cause, and that its fix mends that and opens nothing else. */
export function itMends(sceneOf: () => Scene, cause: Cause): void {
  const { what, breaks = ":", ask, finds, follows, tidies = ":", client, blocked, isDeliberate } = cause;
  it(`${what}: ${finds}, and nothing after its fix`, async () => {
    const scene = sceneOf();
    try {
      await scene.sh(breaks);
      const { fix = "", caution } = await scene.finds(ask, finds);
      assert.notEqual(fix, "");
      if (isDeliberate) assert.ok(caution);
      // After the answer, whose probes must not hide the fault.
      if (client) await assert.rejects(scene.sh(`set -- ${ask}; ${client}`), "the client works before the fix");

      const [, target] = /^connect to (\S+)$/.exec(fix) ?? [];
      if (follows) await scene.sh(follows[1].replace("$1", follows[0].exec(fix)?.[1] ?? assert.fail(fix)));
      else if (target === undefined) await scene.sh(fix);
      const twin = target === undefined ? ask : redirected(ask, target);
      await scene.isHealthy(twin);
      if (client) await scene.sh(`set -- ${twin}; ${client}`);
      if (blocked) await assert.rejects(scene.sh(blocked), `${fix} has opened too much`);
    } finally {
      await scene.sh(tidies);
    }
    if (blocked) await scene.sh(blocked);
  });
}
