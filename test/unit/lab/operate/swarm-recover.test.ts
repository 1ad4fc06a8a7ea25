import assert from "node:assert/strict";
import { swarmLossSteps } from "../../../../lab/operate/repair/managers.ts";
import {
  type FoundNode,
  type FoundSwarm,
  losesQuorum,
  type NodeState,
} from "../../../../lab/operate/repair/swarmNodes.ts";

describe("lab recover on a swarm that has lost nodes", () => {
  // Each case has the `NodeState` of the managers a, b and c and of the optional worker d, whether
  // the swarm has a quorum, and the expected findings.
  const CASES: [states: string, hasQuorum: boolean, ...found: string[]][] = [
    ["member member member", true],
    ["member member silent", true],
    ["member member removed", true],
    ["member member removed left", true],
    ["member member excluded excluded", true, "node-excluded c, d"],
    ["left member member", true, "first-manager-left a"],
    ["excluded member member", true, "node-excluded a", "first-manager-left a"],
    ["member other-swarm other-swarm", true, "swarm-held b, c"],
    ["member removed left", false, "majority-lost a"],
    ["removed left member", false, "majority-lost c", "first-manager-left a"],
    ["left silent member", false, "first-manager-left a", "swarm-held b, c"],
    ["member removed silent", false, "swarm-held a, c"],
    ["member silent silent", false, "swarm-held a, b, c"],
    ["member silent excluded", false, "swarm-held a, b, c"],
    ["member excluded excluded", false, "swarm-held a, b, c"],
    ["silent removed removed", false, "swarm-held a"],
    ["excluded left silent", false, "swarm-held a, c"],
    ["left left removed", false, "swarm-lost a"],
    ["left left left", false, "swarm-lost a"],
    ["left left silent", false, "swarm-held c"],
    ["member member locked", true, "swarm-locked c"],
    ["member locked locked", false, "swarm-locked b, c"],
    ["locked left removed", false, "swarm-locked a"],
  ];
  const steps = (
    words: string,
    hasQuorum: boolean,
    managers = [..."abc"],
    more: Partial<FoundSwarm> = {},
  ) => {
    const states = new Map(
      words.split(" ").map((state, index) => ["abcd".charAt(index), state as NodeState]),
    );
    return swarmLossSteps("s", {
      managers,
      states,
      hasQuorum,
      off: [],
      demoted: [],
      gone: [],
      workers: [],
      ...more,
    });
  };
  const found = (...of: Parameters<typeof steps>) =>
    steps(...of).map(({ id, on }) => `${id} ${on}`);

  for (const [states, hasQuorum, ...expected] of CASES) {
    it(`reports ${expected.join(" and ") || "nothing"} for the node states "${states}" ${hasQuorum ? "with" : "without"} a quorum`, () =>
      assert.deepEqual(found(states, hasQuorum), expected));
  }
  it("detects a lost quorum while the leader still lists the lost managers", () => {
    const listed = ["a", "b", "c", "d"].map((name) => ({
      id: `id-${name}`,
      name,
      role: name === "d" ? "worker" : "manager",
    }));
    const loses = (found: Readonly<Record<string, FoundNode>>) =>
      losesQuorum(listed, new Map(Object.entries(found)));
    const member = (name: string): FoundNode => ({ state: "member", nodeId: `id-${name}` });
    assert.equal(loses({ a: member("a"), b: { state: "left" }, c: { state: "removed" } }), true);
    assert.equal(loses({ a: member("a"), b: { state: "left" }, c: member("other") }), true);
    assert.equal(
      loses({ a: member("a"), b: member("b"), c: { state: "left" }, d: { state: "left" } }),
      false,
    );
    assert.equal(loses({ a: member("a"), b: { state: "silent" }, c: { state: "silent" } }), false);
  });
  it("ignores hosts marked gone, and abandons the swarm only if just workers remain", () => {
    const gone = ["a"];
    assert.deepEqual(found("removed member member", true, [..."abc"], { gone }), []);
    assert.deepEqual(found("removed member", false, [..."ab"], { gone }), ["majority-lost b"]);
    assert.deepEqual(found("removed member left", false, gone, { gone, workers: ["b"] }), [
      "managers-gone b",
    ]);
    for (const third of ["member", "silent", "excluded"])
      assert.deepEqual(found(`removed member ${third}`, false, gone, { gone, workers: ["b"] }), [
        "swarm-held c",
      ]);
  });
  it("recovers from a single manager if two of four managers are lost", () => {
    assert.deepEqual(found("member member left left", false, [..."abcd"]), ["majority-lost a"]);
    assert.match(steps("member member left removed", false, [..."abcd"])[0]?.what ?? "", /: c, d /);
  });
});
