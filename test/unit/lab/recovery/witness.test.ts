import assert from "node:assert/strict";
import type { AskMachine, Response } from "../../../../components/host/machines/knock.ts";
import { reachIn, reachScript } from "../../../../components/host/machines/reach.ts";
import { resourcesOn } from "../../../../components/host/machines/recorded.ts";
import { STANDING } from "../../../../components/host/machines/standing.ts";
import type { StoredResource } from "../../../../components/internal/state/resource.ts";
import { lostHosts } from "../../../../lab/recovery/lostHosts.ts";
import { machinesIn } from "../../../../lab/recovery/missingMachines.ts";
import { planSwarmLosses } from "../../../../lab/recovery/swarmLoss.ts";
import {
  nodeId,
  privateAddress,
  recordedSwarm,
  sshAddress,
  swarmScript,
} from "../../../support/vms/recordedSwarm.ts";
import { fakePrograms } from "../../fakes.ts";

const THREE = ["manager", "manager", "manager"];
const OFF = new Error("Connection timed out");
const numberOf = ({ address }: { address: string }): number => Number(address.split(".").at(-1));

describe("the missing host node1", () => {
  /** What a survivor prints for the SSH port of node1, and for its two ports in the swarm. */
  const gets = (ssh: string, swarm = ssh) =>
    `${sshAddress(1)}:22 ${ssh}\n${privateAddress(1)}:7946 ${swarm}\n${privateAddress(1)}:2377 ${swarm}`;

  async function verdictIn(
    state: StoredResource[],
    kind: Response["kind"],
    answers: Record<number, string | Error>,
  ): Promise<string> {
    const ask: AskMachine = async (machine) => answers[numberOf(machine)] ?? OFF;
    const [lost] = await lostHosts(["node1"], state, ask, async () => ({ kind, reason: "" }));
    return lost?.verdict.kind ?? assert.fail();
  }

  for (const [what, kind, answers, verdict] of [
    ["the workstation reaches no host", "silent", {}, "unwitnessed"],
    ["only the last survivor answers", "silent", { 3: gets("silent") }, "lost"],
    ["one survivor reaches it", "silent", { 2: gets("silent"), 3: gets("open") }, "unwitnessed"],
    ["only its SSH port is closed", "silent", { 2: gets("silent", "open") }, "unwitnessed"],
    ["its engine and sshd are stopped", "silent", { 2: gets("refused") }, "unwitnessed"],
    ["the survivor has no route", "silent", { 2: gets("unclear") }, "unwitnessed"],
    ["only its swarm address has a route", "silent", { 2: gets("unclear", "silent") }, "lost"],
    ["an empty machine has its address", "other key", { 1: "" }, "lost"],
    ["a machine with another key denies the login", "other key", {}, "unwitnessed"],
    [
      "its engine is silent under a new key",
      "other key",
      { 1: "engine does not answer" },
      "unwitnessed",
    ],
  ] as const) {
    it(`is ${verdict} if ${what}`, async () =>
      assert.equal(await verdictIn(recordedSwarm(THREE), kind, answers), verdict));
  }

  it("has no witness if it is the only host", async () =>
    assert.equal(await verdictIn(recordedSwarm(["manager"]), "silent", {}), "unwitnessed"));

  /** Returns a script of a component other than the swarm. */
  const scriptOf = (
    component: string,
    number: number,
    variables = {},
    step = "step",
  ): StoredResource => ({
    ...swarmScript("", number, { STEP: "step", ...variables }),
    urn: `urn:pulumi:production::shop::dockernet:index:${component}$command:remote:Command::${step}@node${number}`,
    parent: component,
  });
  const member = (number: number, TOKEN = "ours") =>
    scriptOf("EtcdMember", number, {
      NAME: `node${number}`,
      TOKEN,
      ADDRESS: privateAddress(number),
      PEER_PORT: "2380",
      CLIENT_PORT: "2379",
      FLAGS: "",
    });
  const quorumOf = (...numbers: number[]) => {
    const lines = numbers.map((each) => `node${each} url https://${privateAddress(each)}:2380`);
    return scriptOf("EtcdCluster", 1, { TOKEN: "ours", PEERS: lines.join("\n") }, "etcd-quorum");
  };
  const inOtherSwarm = recordedSwarm(["manager", "worker"])
    .slice(1, 2)
    .map((node) => ({ ...node, parent: "other" }));

  for (const [what, state, verdict] of [
    ["shares no cluster", [scriptOf("Plain", 1), scriptOf("Plain", 2)], "unwitnessed"],
    ["is outside its swarm", [...recordedSwarm(["manager"]), scriptOf("Plain", 2)], "unwitnessed"],
    ["is in another swarm", [...recordedSwarm(["manager"]), ...inOtherSwarm], "unwitnessed"],
    ["has had a quorum with node1", [member(1), member(2), quorumOf(1, 2)], "lost"],
    ["has never had a quorum", [member(1), member(2)], "unwitnessed"],
    ["has not joined its etcd yet", [member(1), member(2), quorumOf(1)], "unwitnessed"],
    ["is in another etcd", [member(1), member(2, "theirs"), quorumOf(1, 2)], "unwitnessed"],
  ] as const) {
    it(`is ${verdict} if only a host that ${what} gets no answer`, async () => {
      const silence = `${gets("silent")}\n${privateAddress(1)}:2380 silent`;
      assert.equal(await verdictIn([...state], "silent", { 2: silence }), verdict);
    });
  }

  it("is refused, with the file of the key, if an unpinned server knows its node's id", () =>
    assert.rejects(
      verdictIn(recordedSwarm(["manager", "worker"]), "other key", { 1: nodeId(1) }),
      /node1 .*\/etc\/ssh\/ssh_host_ed25519_key\.pub/s,
    ));

  it("takes a host's silence only from a timeout or a missing neighbour", () => {
    const { sh, program } = fakePrograms();
    const endpoint = { address: "192.0.2.1", port: 22 };
    const results = [
      "exit 0",
      "exit 124",
      "No route to host",
      "Connection refused",
      "Network is unreachable",
      "exit 127",
    ].map((said) => {
      program("timeout", said.startsWith("exit") ? said : `echo 'connect: ${said}' >&2; exit 1`);
      return reachIn(sh(reachScript([endpoint])).stdout, endpoint);
    });
    assert.deepEqual(results, ["open", "silent", "silent", "refused", "unclear", "unclear"]);
  });
});

describe("the plan for a swarm that has lost nodes", () => {
  /** A surviving manager. Without `states`, the manager has no quorum. */
  interface Manager {
    readonly states?: Record<number, string>;
    readonly knows?: readonly number[];
    readonly isLocked?: true;
  }

  async function planIn(roles: string[], lost: number[], managers: Record<number, Manager>) {
    const state = recordedSwarm(roles);
    const all = roles.flatMap((role, index) => (role === "manager" ? index + 1 : []));
    const ask: AskMachine = async (machine, script) => {
      const manager = managers[numberOf(machine)];
      if (!manager) return OFF;
      if (manager.isLocked) return "state locked\nnode ";
      const { states, knows = all } = manager;
      if (script !== STANDING)
        return Object.entries(states ?? {})
          .map(([number, text]) => `${nodeId(Number(number))} ${text}`)
          .join("\n");
      return [
        `state active\nnode ${nodeId(numberOf(machine))}\nmanages\ncluster ${states ? "c1" : ""}`,
        ...knows.map((number) => `manager ${nodeId(number)} ${privateAddress(number)}:2377`),
      ].join("\n");
    };
    const forgotten = machinesIn(state)
      .filter((machine) => lost.includes(numberOf(machine)))
      .flatMap((machine) => resourcesOn(machine, state));
    const { steps, advice } = await planSwarmLosses(state, forgotten, ask, 0);
    return [
      ...steps.map(({ id, repair }) => (repair ? id : `warning ${id}`)),
      ...advice.map(() => "advice"),
    ];
  }

  const FIVE = [...THREE, "manager", "manager"];
  for (const [what, roles, lost, managers, plan] of [
    [
      "one of three managers, and a silent survivor",
      THREE,
      [1],
      { 3: { states: { 1: "Down" } } },
      ["dead-node"],
    ],
    ["a node that another stack has removed", THREE, [1], { 2: { states: { 2: "Ready" } } }, []],
    [
      "two of three managers",
      THREE,
      [1, 3],
      { 2: {} },
      ["majority-lost", "dead-node", "dead-node"],
    ],
    [
      "the second of two remaining managers",
      THREE,
      [3],
      { 2: { knows: [2, 3] } },
      ["majority-lost", "dead-node"],
    ],
    [
      "three of five managers",
      FIVE,
      [1, 2, 3],
      { 4: {}, 5: {} },
      ["manager-aside", "majority-lost", ...Array(4).fill("dead-node")],
    ],
    [
      "three of five, after an interrupted recovery",
      FIVE,
      [1, 2, 3],
      { 4: { states: { 3: "Down", 4: "Ready" }, knows: [4] } },
      ["dead-node"],
    ],
    [
      "a worker, with a manager that cannot be asked",
      ["manager", "worker"],
      [2],
      {},
      ["warning dead-node"],
    ],
    ["the only manager", ["manager", "worker"], [1], {}, ["advice"]],
  ] as const) {
    it(`after the loss of ${what}`, async () =>
      assert.deepEqual(await planIn([...roles], [...lost], managers), plan));
  }

  it("is refused if any manager still hears from the node", () =>
    assert.rejects(
      planIn(THREE, [1], { 2: {}, 3: { states: { 1: "Ready" } } }),
      /node1 is not lost/,
    ));

  it("forgets no host while a locked manager may bring the quorum back", async () => {
    const locked = { isLocked: true } as const;
    const unlock = /node2.*docker swarm unlock$/;
    await assert.rejects(planIn(THREE, [1, 3], { 2: locked }), unlock);
    await assert.rejects(planIn(THREE, [1], { 2: locked, 3: {} }), unlock);
    await assert.rejects(planIn(FIVE, [1, 3, 4], { 2: locked, 5: {} }), unlock);
    const withQuorum = { 2: locked, 3: { states: { 1: "Down" } } };
    assert.deepEqual(await planIn(FIVE, [1], withQuorum), ["dead-node"]);
  });

  it("forgets no majority while the surviving manager cannot be asked", () =>
    assert.rejects(planIn(THREE, [1, 3], {}), /--lost node2$/));

  it("forces no cluster while an undeclared manager may bring the quorum back", () =>
    assert.rejects(planIn(THREE, [1], { 2: {} }), /--lost node3$/));
});
