import assert from "node:assert/strict";
import { labelList } from "../../../../components/internal/pulumi/labels.ts";
import type { StoredResource } from "../../../../components/internal/state/resource.ts";
import type {
  InspectedContainer,
  InspectedNetwork,
} from "../../../../components/internal/util/inspected.ts";
import { sh } from "../../../../components/internal/util/shell.ts";
import type { EngineObjects } from "../../../../lab/recovery/engines.ts";
import { progressOf } from "../../../../lab/recovery/pending.ts";
import { CONTAINER } from "../../../../lab/recovery/state.ts";
import { ownProjects, unrecordedObjects } from "../../../../lab/recovery/unrecorded.ts";

const OWN = { "dockernet.creator": "shop/production", "com.docker.compose.project": "shop" };
const OTHER = { ...OWN, "dockernet.creator": "shop/staging" };

const container = (Id: string, Labels: object, networks: string[] = [], Mounts: object[] = []) =>
  ({
    Id,
    Name: `/${Id}`,
    Config: { Labels },
    Mounts,
    NetworkSettings: { Networks: Object.fromEntries(networks.map((name) => [name, {}])) },
  }) as unknown as InspectedContainer;
const network = (Name: string, Labels: object = { "dockernet.host": "node1" }) =>
  ({ Id: Name, Name, Labels }) as InspectedNetwork;
const recorded = (id: string, labels: Record<string, string> = OWN) => ({
  urn: id,
  type: CONTAINER,
  id,
  inputs: { name: id, labels: labelList(labels) },
});
const ids = (objects: readonly { Id: string }[]) => objects.map(({ Id }) => Id);

describe("what a killed run has left", () => {
  it("is only a container with a pending creation, its labels, and no record", () => {
    const wanted = [
      recorded("made"),
      recorded("theirs"),
      recorded("old"),
      recorded("plain", {}),
      recorded("never"),
    ];
    const containers = [
      container("made", OWN),
      container("theirs", OTHER),
      container("old", OWN),
      container("plain", {}),
      container("unasked", OWN),
    ];
    const operations = wanted.map((resource) => ({ type: "creating", resource }));
    const { created, doubtful } = progressOf(operations, [recorded("old")], {
      containers,
      networks: [],
    });
    assert.deepEqual([ids(created.containers), doubtful], [["made"], ["theirs", "plain"]]);
  });

  it("counts a pending deletion as done only if the container is gone", () => {
    const state = [recorded("gone"), recorded("there")];
    const operations = state.map((resource) => ({ type: "deleting", resource }));
    const progress = progressOf(operations, state, {
      containers: [container("there", OWN)],
      networks: [],
    });
    assert.deepEqual([progress.deletedIds, progress.created.containers], [["gone"], []]);
  });
});

describe("what a lost state has left", () => {
  it("is the stack's own containers, and the project's bridges that nobody else uses", () => {
    const networks = [
      network("shop_front"),
      network("shop_shared"),
      network("edge"),
      network("shop_manual", {}),
    ];
    const containers = [
      container("web", OWN, ids(networks)),
      container("known", OWN),
      container("theirs", OTHER, ["shop_shared"]),
    ];
    const found = unrecordedObjects("shop/production", ["shop"], [recorded("known")], {
      containers,
      networks,
    });
    assert.deepEqual([ids(found.containers), ids(found.networks)], [["web"], ["shop_front"]]);
  });

  it("is only the named project, unless the state has that project", () => {
    const theirs = container("theirs", { ...OWN, "com.docker.compose.project": "shop-b" });
    const objects = { containers: [container("web", OWN), theirs], networks: [] };
    const projectsIn = (state: StoredResource[], ...engines: EngineObjects[]) =>
      ownProjects("shop/production", state, engines, sh`recover`);
    const only = (...containers: InspectedContainer[]) => ({ containers, networks: [] });
    assert.deepEqual(projectsIn([], only()), []);
    assert.deepEqual(projectsIn([recorded("db")], only(container("web", OWN))), ["shop"]);
    assert.throws(() => projectsIn([], only(theirs)), /recover --project-name shop-b$/m);
    assert.throws(() => projectsIn([], objects), /--project-name shop\n.*--project-name shop-b$/m);
    assert.throws(() => projectsIn([], only(theirs), only(container("web", OWN))), /shop-b/);
    assert.throws(() => projectsIn([recorded("web")], objects), /shop-b/);
    const found = unrecordedObjects("shop/production", ["shop"], [], objects);
    assert.deepEqual(ids(found.containers), ["web"]);
  });

  it("is refused while only a container knows its anonymous volume", () => {
    const Name = "ab".repeat(32);
    const objects = {
      containers: [container("db", OWN, [], [{ Name, Destination: "/data" }])],
      networks: [],
    };
    assert.throws(
      () => unrecordedObjects("shop/production", ["shop"], [], objects),
      new RegExp(`${Name} at /data`),
    );
    const step = {
      urn: "",
      type: "",
      outputs: { environment: { VOLUMES: JSON.stringify([{ source: Name }]) } },
    };
    assert.deepEqual(
      ids(unrecordedObjects("shop/production", ["shop"], [step], objects).containers),
      ["db"],
    );
  });
});
