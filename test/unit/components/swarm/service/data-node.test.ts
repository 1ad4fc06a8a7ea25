import assert from "node:assert/strict";
import { decideDataNode, holdersAmong } from "../../../../../components/swarm/service/dataNode.ts";
import {
  constraintFor,
  meetsConstraints,
  parseNodes,
} from "../../../../../components/swarm/service/nodes.ts";
import { naming } from "../../../../support/assertions.ts";

const idOf = (name: string) => name.padEnd(25, "0");

function nodeLine(
  name: string,
  { Role = "worker", State = "ready", Availability = "active" } = {},
) {
  const Labels = name === "joined" ? null : { "dockernet.host": name, disk: `${name}-SSD` };
  const node = {
    ID: idOf(name),
    Spec: { Role, Availability, Labels },
    Status: { State, Addr: "10.0.8.11" },
    Description: { Hostname: `host-${name}`, Platform: { OS: "linux" } },
  };
  return `node ${JSON.stringify(node)}`;
}

function taskLine(node: string, ContainerID: string | undefined) {
  const Spec = { ContainerSpec: { Mounts: [{ Source: "rows" }, {}] } };
  return `task ${JSON.stringify({ NodeID: idOf(node), Status: { ContainerStatus: { ContainerID } }, Spec })}`;
}

const PRINTED = [
  nodeLine("c"),
  nodeLine("b", { Role: "manager" }),
  nodeLine("a", { State: "down" }),
  taskLine("b", undefined),
  taskLine("c", "1f"),
].join("\n");
const nodes = parseNodes(PRINTED, []);

describe("the nodes that a manager describes", () => {
  it("are sorted by name, and have the volumes of their started tasks", () => {
    assert.deepEqual(
      nodes.map(({ name, isUsable, usedVolumes }) => [name, isUsable, usedVolumes]),
      [
        ["a", false, []],
        ["b", true, []],
        ["c", true, ["rows"]],
      ],
    );
  });

  it("have the role, availability and labels that the update will give them", () => {
    const planned = {
      nodeName: "b",
      address: "",
      availability: "drain",
      labels: { db: "yes" },
    } as const;
    const [, node = assert.fail()] = parseNodes(PRINTED, [planned]);
    const constraints = ["node.role==worker", "node.labels.db==yes", "node.labels.disk!=b-ssd"];
    assert.deepEqual([node.isUsable, meetsConstraints(node, constraints)], [false, true]);
  });

  for (const [constraint, names] of [
    ["node.role == manager", ["b"]],
    ["node.labels.disk==c-ssd", ["c"]],
    ["node.labels.missing!=x", ["a", "b", "c"]],
    ["node.labels.missing==x", []],
    ["node.hostname!=HOST-A", ["b", "c"]],
    ["node.ip==10.0.8.0/24", ["a", "b", "c"]],
    ["node.ip==10.0.9.0/24", []],
    [constraintFor("b"), ["b"]],
    [constraintFor(idOf("c")), ["c"]],
  ] as const) {
    it(`meet ${constraint} if they are [${names}]`, () => {
      const meeting = nodes.filter((node) => meetsConstraints(node, [constraint]));
      assert.deepEqual(
        meeting.map(({ name }) => name),
        names,
      );
    });
  }

  it("are known by their id if a person has joined them", () => {
    assert.equal(parseNodes(nodeLine("joined"), [])[0]?.name, idOf("joined"));
  });
});

describe("the node of a service with a writable volume", () => {
  const decide = (evidence: object) =>
    decideDataNode({
      chosen: undefined,
      holders: [],
      nodes,
      leavers: [],
      constraints: [],
      ...evidence,
    });
  const onWorker = ["node.role==worker"];

  for (const [what, evidence, node, left] of [
    ["the first usable node, for a new service", {}, "b", []],
    ["the first node that meets the constraints", { constraints: onWorker }, "c", []],
    ["unknown before the swarm exists", { nodes: undefined }, undefined, []],
    ["the node with the data", { holders: ["c"] }, "c", []],
    ["the node with the data, also while that node is down", { holders: ["a"] }, "a", []],
    [
      "the only holder that meets the constraints",
      { holders: ["b", "c"], constraints: onWorker },
      "c",
      [],
    ],
    ["the chosen holder", { holders: ["b", "c"], chosen: "c" }, "c", []],
    ["the chosen node, at the loss of the data", { holders: ["b"], chosen: "c" }, "c", ["b"]],
    [
      "another node, at a loss, if a constraint excludes the holder",
      { holders: ["b"], constraints: onWorker },
      "c",
      ["b"],
    ],
    [
      "another node, at a loss, if the holder leaves",
      { holders: ["c"], leavers: ["c"] },
      "b",
      ["c"],
    ],
  ] as const) {
    it(`is ${what}`, () => assert.deepEqual(decide(evidence), { node, left }));
  }

  for (const [what, evidence, ...named] of [
    ["several nodes have data", { holders: ["b", "c"] }, "b, c", "dataNode", "volumePerNode"],
    ["the chosen node breaks a constraint", { chosen: "b", constraints: onWorker }, "dataNode b"],
    ["the chosen node is not in the swarm", { chosen: "d", leavers: ["d"] }, "dataNode d"],
  ] as const) {
    it(`is left to the user if ${what}`, () =>
      naming(...named)({ message: Reflect.get(decide(evidence), "problem") }));
  }
});

describe("the nodes that count as having a service's data", () => {
  const EMPTY = { exists: true, hasData: false, isUsed: false, isRunning: false };
  const FULL = { ...EMPTY, hasData: true };
  const running = { isUsed: true, isRunning: true };
  for (const [what, a, b, expected] of [
    ["an empty volume beside the running task", EMPTY, { ...FULL, ...running }, ["b"]],
    ["old data beside the running task", FULL, { ...EMPTY, ...running }, ["b"]],
    ["tasks on both nodes", { ...EMPTY, ...running }, { ...FULL, ...running }, ["b", "a"]],
    ["an empty volume beside data, without a task", EMPTY, FULL, ["b"]],
    ["data on both nodes, of which one had a task", FULL, { ...FULL, isUsed: true }, ["b"]],
    ["data on both nodes, without a task", FULL, FULL, ["a", "b"]],
    ["no volume", { ...EMPTY, exists: false }, { ...EMPTY, exists: false }, []],
  ] as const) {
    it(`are [${expected}] for ${what}`, () => {
      assert.deepEqual(
        holdersAmong([
          { name: "a", ...a },
          { name: "b", ...b },
        ]),
        expected,
      );
    });
  }
});
