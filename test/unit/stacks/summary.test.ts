import assert from "node:assert/strict";
import { type Display, summaryOf } from "../../../stacks/environment/summary.ts";
import { RECORD_TYPE } from "../../../stacks/settings/lastOutputs.ts";
import { overviewOf } from "../../../stacks/topology/overview.ts";
import type { Topology } from "../../../stacks/topology/topology.ts";
import { buildWithMocks } from "../built.ts";

const PLACED = {
  labs: '["etcd", "swarm", "ports"]',
  ports: '{"host": "docker-node2", "port": 8080}',
};

/** Returns the lines of each block, by the first word of the block's heading. */
function blocksOf(topology: Topology): Record<string, string[]> {
  const blocks = overviewOf(topology)
    .join("\n")
    .split(/\n(?! )/);
  return Object.fromEntries(
    blocks.map((block) => {
      const [heading = "", ...lines] = block.split("\n");
      return [heading.split(/[ :]/)[0], lines];
    }),
  );
}
const linesWith = (lines: readonly string[] = [], ...parts: string[]) =>
  lines.filter((line) => parts.every((part) => line.includes(part))).length;

describe("the overview of a topology", () => {
  it("lists each host's member, networks, containers and ports in the host's block", async () => {
    const blocks = blocksOf((await buildWithMocks("mine", PLACED)).topology);
    assert.deepEqual(Object.keys(blocks), ["this", "docker-node1", "docker-node2", "swarm"]);
    const { "docker-node1": first, "docker-node2": second } = blocks;
    assert.equal(linesWith(first, "docker-node1", ":2379"), 1);
    assert.equal(linesWith(second, "demo", "overlay", "10.10.0.0/24"), 1);
    assert.equal(linesWith(second, "test13", "demo"), 1);
    assert.equal(linesWith(second, "dockernet-mine-web ", "0.0.0.0:8080->80/tcp"), 1);
    assert.equal(linesWith(first, "dockernet-mine-web"), 0);
    assert.equal(linesWith(Object.values(blocks).flat(), "docker_gwbridge"), 0);
  });

  it("lists a swarm's service once, with the hosts of its tasks", async () => {
    const { swarm, ...hosts } = blocksOf((await buildWithMocks("mine", PLACED)).topology);
    assert.equal(swarm?.length, 2);
    assert.equal(linesWith(swarm, " web ", "->5000/tcp", "docker-node1, docker-node2"), 1);
    assert.equal(linesWith(Object.values(hosts).flat(), " redis "), 0);
  });

  it("names the networks none and host, and namespaces without a container", async () => {
    const { topology } = await buildWithMocks("practice", { labs: '["isolation", "namespaces"]' });
    const { this: lines } = blocksOf(topology);
    const counts = [" none", " host", "namespace "].map((word) => linesWith(lines, word));
    assert.deepEqual(counts, [1, 1, 2]);
  });
});

describe("the summary of a run", () => {
  const PREVIEW: Display = { isPreview: true, isHidden: false, isShort: true };
  const urls = { web: "http://10.0.8.11:80/" };
  const notes = ["etcdctl member list"];
  let topology: Topology;

  before(async () => {
    ({ topology } = await buildWithMocks("mine", PLACED));
  });

  const record = (recorded: unknown) => ({
    type: RECORD_TYPE,
    outputs: { topology: JSON.parse(JSON.stringify(recorded)) },
  });
  const STACK = { type: "pulumi:pulumi:Stack", outputs: { urls } };
  const summary = (state: Parameters<typeof summaryOf>[1], display: Partial<Display> = {}) =>
    summaryOf({ urls, notes, topology }, state, { ...PREVIEW, ...display });

  it("is empty in a preview of the recorded topology, in any order", () => {
    const reversed = { nodes: topology.nodes.toReversed(), links: topology.links.toReversed() };
    assert.deepEqual(summary([STACK, record(topology)]), []);
    assert.deepEqual(summary([STACK, record(reversed)]), []);
  });

  it("is the overview in a preview of a new, changed, unreadable or never built topology", () => {
    const states = [
      [],
      [STACK, record({ ...topology, links: topology.links.slice(1) })],
      [STACK, record({ nodes: "of another release" })],
      [record(topology)],
    ];
    for (const state of states) assert.deepEqual(summary(state), overviewOf(topology));
  });

  it("has the notes of an update with short outputs, and the URLs too if the CLI hides the outputs", () => {
    assert.deepEqual(summary([], { isPreview: false }), notes);
    for (const isShort of [true, false]) {
      const lines = summary([], { isPreview: false, isHidden: true, isShort });
      assert.deepEqual(lines, [`web: ${urls.web}`, ...notes]);
    }
  });
});
