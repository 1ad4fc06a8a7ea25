import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import fc from "fast-check";
import { run } from "../../../components/internal/util/run.ts";
import { readJournal } from "../../../lab/operate/state/journal.ts";
import { DRILLS } from "../../../lab/teach/drills/catalogue.ts";
import { faultScriptsOf, injectDrillFault } from "../../../lab/teach/drills/drill.ts";
import { contextOf } from "../../../lab/verify/findings/context.ts";
import { sharedEnvironment } from "../../support/environment/allLabs.ts";
import {
  describeDrills,
  inProcess,
  isInGate,
  labJson,
  snapshot,
  stopDrill,
  undoesDrill,
} from "../../support/environment/drills.ts";
import { contextIn, type Environment } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";

describeDrills(
  "lab drill, for the drills that the gate tier does not run",
  sharedEnvironment,
  DRILLS.filter((drill) => !isInGate(drill)),
  inProcess,
);

describe("a running drill", function () {
  this.timeout(600_000);
  let lab: Environment;
  const named = (name: string) => DRILLS.find((each) => each.name === name) ?? assert.fail(name);

  beforeEach(async () => {
    lab = await sharedEnvironment();
  });
  afterEach(() => stopDrill(lab));

  it("survives a preview, and is undone by `pulumi up` and by `lab recover`", async () => {
    await undoesDrill(lab, "pulumi up --yes --skip-preview -s", "pulumi preview --refresh -s");
    await undoesDrill(lab, "lab recover --yes");
  });

  it("is fully undone by --stop after --start is killed at a random moment", async () => {
    const property = fc.asyncProperty(
      fc.constantFrom(...DRILLS),
      fc.nat(60),
      async (drill, afterMs) => {
        const now = await contextIn(lab);
        const { on } = await faultScriptsOf(now, drill);
        const whole = await snapshot(now, on);
        const child = spawn(
          process.execPath,
          ["lab/lab.ts", "drill", lab.name, "--start", drill.name],
          {
            env: { ...process.env, ...lab.env },
          },
        );
        const ended = once(child, "exit");
        while (!readJournal(lab.name) && child.exitCode === null) await setTimeout(5);
        await setTimeout(afterMs);
        child.kill("SIGKILL");
        await ended;
        assert.deepEqual(await labJson(lab, 0, "drill", "--stop"), { undone: drill.name });
        assert.equal(await snapshot(now, on), whole);
      },
    );
    await fc.assert(property, { seed: 7, numRuns: 6, endOnFailure: true });
  });

  it("gives one more hint per --hint, appears in `lab graph`, blocks a second drill, and counts an ACCEPT rule as a solution", async () => {
    const { hints, symptom } = named("invisible");
    await labJson(lab, 0, "drill", "--start", "invisible");
    await labJson(lab, 2, "drill", "--start", "self");
    for (const count of [1, 2])
      assert.deepEqual((await labJson(lab, 0, "drill", "--hint")).hint, hints.slice(0, count));
    const picture = JSON.parse(
      (await labCommand(lab, "graph", "--live", "--format", "json")).stdout,
    );
    assert.equal(
      picture.nodes.find(({ id }: { id: string }) => id.endsWith("web-unpublished")).live.symptom,
      symptom,
    );
    assert.equal((await labJson(lab, 1, "drill", "--check")).failed.length, 1);
    const workaround = (await labJson(lab, 0, "drill", "--solve")).fix[0].replace("DROP", "ACCEPT");
    await run("sh", ["-c", workaround.replace(" -D ", " -I ")]);
    const { result } = await labJson(lab, 0, "drill", "--check").finally(() =>
      run("sh", ["-c", workaround]),
    );
    assert.equal(result, "solved");
    assert.ok(!(await run("iptables", ["-S", "OUTPUT"])).includes(lab.name));
  });

  it("refuses to change another environment's objects, or a user's own host without --yes-on-my-hosts", async () => {
    const now = await contextIn(lab);
    await assert.rejects(
      faultScriptsOf({ ...now, environment: "other" }, named("cut-off")),
      /demo .* other/,
    );
    const nodes = now.outputs.topology.nodes.map((node) =>
      node.kind === "host" ? { ...node, in: undefined } : node,
    );
    const own = contextOf(lab.name, {
      ...now.outputs,
      topology: { ...now.outputs.topology, nodes },
    });
    await assert.rejects(injectDrillFault(own, named("wall"), false), /--yes-on-my-hosts/);
  });
});
