import assert from "node:assert/strict";
import { admittedLines } from "../../../../../components/host/guard/claim.ts";
import type { Standing } from "../../../../../components/host/machines/standing.ts";
import { GuardRecord } from "../../../../../components/internal/state/records/host.ts";
import { handoverProblem } from "../../../../../components/swarm/cluster/handover.ts";
import { chooseWayBack, type Survivor } from "../../../../../components/swarm/cluster/wayBack.ts";
import {
  privateAddress,
  recordedSwarm,
  sshAddress,
  swarmScript,
} from "../../../../support/vms/recordedSwarm.ts";

describe("a first manager on a new machine", () => {
  const SILENT = new Error("Connection timed out");
  const standing = (more: Partial<Standing>): Standing => ({
    state: "active",
    nodeId: "n",
    managers: [],
    isManager: false,
    clusterId: undefined,
    ...more,
  });
  const HEALTHY = standing({ isManager: true, clusterId: "c1" });
  const NO_QUORUM = standing({ isManager: true });
  const manager = (said: Standing | Error) => ({ wasManager: true, standing: said });
  const worker = (said: Standing | Error, ...strangeManagers: string[]) => ({
    wasManager: false,
    standing: said,
    strangeManagers,
  });
  const wayFor = (survivors: readonly Omit<Survivor, "nodeName" | "recordedClusterId">[]) =>
    chooseWayBack(
      survivors.map((each, index) => ({
        ...each,
        nodeName: `node${index + 2}`,
        recordedClusterId: "c1",
      })),
      {
        firstName: "node1",
        managerNames: ["node1", "node2", "node3"],
        recover: (hosts) => `RECOVER ${hosts}`,
      },
    );

  for (const [what, survivors, expected] of [
    ["a new swarm", [], "found"],
    ["a silent and a healthy manager", [manager(SILENT), manager(HEALTHY)], "node3"],
    ["a worker that a person has promoted", [worker(HEALTHY)], "node2"],
    ["silent managers", [manager(SILENT), manager(SILENT)], "refuse"],
    ["a manager without a quorum", [manager(NO_QUORUM)], "refuse"],
    ["a locked manager", [manager(standing({ state: "locked" }))], "refuse"],
    ["managers that have left", [manager(standing({ state: "inactive" }))], "found"],
    ["the workers of the only manager", [worker(standing({})), worker(standing({}))], "found"],
    ["a silent and an answering worker", [worker(standing({})), worker(SILENT)], "refuse"],
    ["a silent worker and a healthy manager", [worker(SILENT), manager(HEALTHY)], "node3"],
    ["a worker of an undeclared manager", [worker(standing({}), "10.0.0.9")], "refuse"],
  ] as const) {
    it(`decides on ${expected} beside ${what}`, () => {
      const way = wayFor(survivors);
      assert.equal(way.kind === "join" ? way.through.nodeName : way.kind, expected);
    });
  }

  it("advises to forget only the managers that do not answer", () =>
    assert.match(
      JSON.stringify(wayFor([manager(NO_QUORUM), manager(SILENT)])),
      /RECOVER node1,node3"/,
    ));

  it("advises to forget only the workers that do not answer", () =>
    assert.match(
      JSON.stringify(wayFor([worker(SILENT), worker(standing({})), worker(SILENT)])),
      /RECOVER node2,node4"/,
    ));
});

describe("an update from the managers 1, 2 and 3", () => {
  function problemFor(
    numbers: number[],
    addressOf: typeof sshAddress,
    { role = "manager", isGuarded = true } = {},
  ) {
    const addresses = [addressOf(1)];
    const admitted = admittedLines(addresses, [1, 2, 3].map(addressOf));
    const guard = swarmScript(
      "guard-of-node1",
      1,
      GuardRecord.format({ claimName: "claim", owner: "shop/production", addresses, admitted }),
      { within: "$dockernet:index:PortGuard" },
    );
    const state = [
      ...recordedSwarm(["manager", "manager", "manager"], addressOf),
      ...(isGuarded ? [guard] : []),
    ];
    const nodes = numbers.map((number) => ({
      nodeName: `node${number}`,
      address: addressOf(number),
      role: number === 4 ? role : "manager",
    }));
    return handoverProblem(state, "swarm", nodes, isGuarded ? numbers.map(addressOf) : undefined);
  }

  it("to 2, 3 and 4 is refused with public addresses, and each of the two steps is not", () => {
    assert.match(problemFor([2, 3, 4], sshAddress) ?? "", /Add node4.*Remove node1/s);
    assert.equal(problemFor([1, 2, 3, 4], sshAddress), undefined);
    assert.equal(problemFor([2, 3], sshAddress), undefined);
  });

  it("to 2, 3 and 4 passes with private addresses, without guards, and for a worker", () => {
    assert.equal(problemFor([2, 3, 4], privateAddress), undefined);
    assert.equal(problemFor([2, 3, 4], sshAddress, { isGuarded: false }), undefined);
    assert.equal(problemFor([2, 3, 4], sshAddress, { role: "worker" }), undefined);
  });
});
