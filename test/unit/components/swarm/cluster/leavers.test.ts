import assert from "node:assert/strict";
import { undeclaredNodeIds } from "../../../../../components/swarm/cluster/leavers.ts";

const idOf = (letter: string) => letter.repeat(25);
const step = (name: string, cluster: string, stdout: string) => ({
  urn: `urn:pulumi:s::p::dockernet:index:SwarmCluster$command:remote:Command::${name}@host`,
  outputs: { stdin: `CLUSTER='${cluster}'\n`, stdout },
});

describe("the nodes that leave a swarm", () => {
  it("are the recorded nodes of that swarm that the program no longer declares", () => {
    const state = [
      step("swarm-roles", "own", "1 managers, 2 nodes"),
      step("swarm-stays", "own", `node ${idOf("a")}`),
      step("swarm-leaves", "own", `node ${idOf("b")}`),
      step("swarm-two-node", "other", `node ${idOf("c")}`),
    ];
    assert.deepEqual(undeclaredNodeIds(state, "swarm", [{ nodeName: "stays" }]), [idOf("b")]);
  });
});
