import assert from "node:assert/strict";
import type { Standing } from "../../../../../components/host/machines/standing.ts";
import { chooseWayBack, type Survivor } from "../../../../../components/swarm/cluster/wayBack.ts";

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
