import assert from "node:assert/strict";
import { makeEnvironment } from "../test/support/environment/environment.ts";
import { plainClient, startWriter } from "../test/support/etcd/client.ts";
import { counterOf, killEngine } from "../test/support/swarm/disturbances.ts";
import { type Round, underLoad } from "../test/support/swarm/load.ts";
import { type BenchmarkRun, markdownTable } from "./compare.ts";

const seconds = (ms: number): string => (ms / 1000).toFixed(1);

/**
 * Measures the failed requests and pauses that clients see while swarm services and etcd members
 * restart. As a baseline, the same clients also run during a `pulumi up` without changes.
 */
export const outages = async (run: BenchmarkRun): Promise<string> =>
  `${await swarmOutages(run)}\n\n${await etcdOutages(run)}`;

async function swarmOutages({ signal }: BenchmarkRun): Promise<string> {
  const lab = await makeEnvironment({ labs: ["swarm"] }, "bench");
  try {
    await lab.stack.up({ signal });
    const disturbances = {
      "an up without changes": () => lab.stack.up({ signal }),
      "a rolling update": () => {
        lab.settle({ labs: ["swarm"], swarm: { environment: { RELEASE: "2" } } });
        return lab.stack.up({ signal });
      },
      "the worker's engine is killed": () => killEngine(lab),
    };
    const rows = [];
    for (const [what, disturb] of Object.entries(disturbances)) {
      rows.push(...rowsOf(what, await underLoad(await counterOf(lab), disturb)));
    }
    const head = ["what happens", "seconds", "clients", "answered", "failed", "longest silence"];
    return `The hit counter on a swarm\n\n${markdownTable(head, rows)}`;
  } finally {
    await lab.remove();
  }
}

const rowsOf = (what: string, { groups, wholeMs }: Round) =>
  groups.map(({ group, answers, failed, silentMs }) => [
    what,
    seconds(wholeMs),
    group.name,
    answers.length,
    failed,
    seconds(silentMs),
  ]);

async function etcdOutages({ signal }: BenchmarkRun): Promise<string> {
  const settings = (supervisor: string) => ({
    labs: ["overlay"],
    overlay: { nodes: 3, supervisor },
  });
  const lab = await makeEnvironment(settings("systemd"), "bench");
  try {
    await lab.stack.up({ signal });
    const quorum =
      (await lab.outputs()).checks.find((check) => check.kind === "quorum") ?? assert.fail();
    const rows = [];
    // Changing the `supervisor` setting restarts every etcd member, just as an etcd upgrade does.
    const ups = { "an up without changes": "systemd", "the members restart in turn": "nohup" };
    for (const [what, supervisor] of Object.entries(ups)) {
      lab.settle(settings(supervisor));
      const writer = startWriter(plainClient("v2"), Object.values(quorum.members));
      await lab.stack.up({ signal }).finally(writer.stop);
      const { acknowledged, longestMs } = await writer.stop();
      rows.push([what, acknowledged.length, seconds(longestMs)]);
    }
    return `One writer to three etcd members\n\n${markdownTable(["what happens", "writes", "longest pause"], rows)}`;
  } finally {
    await lab.remove();
  }
}
