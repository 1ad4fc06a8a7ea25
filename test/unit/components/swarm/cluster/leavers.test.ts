import assert from "node:assert/strict";
import {
  mayListOtherStack,
  undeclaredNodeIds,
} from "../../../../../components/swarm/cluster/leavers.ts";
import { storedStep } from "../../../../support/stacks/storedSteps.ts";

const idOf = (letter: string) => letter.repeat(25);
const NODE = { ADDRESS: "10.0.0.2", POOLS: "", JOIN: "10.0.0.1" };
const step = (name: string, CLUSTER: string, stdout: string) =>
  storedStep("SwarmCluster", name, { ...NODE, CLUSTER }, stdout);

describe("the nodes that leave a swarm", () => {
  it("are the recorded nodes of that swarm that the program no longer declares", () => {
    const state = [
      storedStep("SwarmCluster", "swarm-roles", { CLUSTER: "own", NODES: "" }),
      step("swarm-stays", "own", `node ${idOf("a")}`),
      step("swarm-leaves", "own", `node ${idOf("b")}`),
      step("swarm-two-node", "other", `node ${idOf("c")}`),
    ];
    assert.deepEqual(undeclaredNodeIds(state, "swarm", [{ nodeName: "stays" }]), [idOf("b")]);
  });

  it("do not include a node that lists another stack, or whose list cannot be read", () => {
    const answers = ["", "shop/dev\n", "shop/dev\nshop/prod\n", new Error("timed out")];
    assert.deepEqual(
      answers.map((printed) => mayListOtherStack(printed, ["shop/dev"])),
      [false, false, true, true],
    );
  });
});
