import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { containersOn, withoutLostData } from "../../../components/compose/connect/replacedVms.ts";
import { historyOf } from "../../../components/compose/plan/history.ts";
import { withoutDependencies } from "../../../components/internal/pulumi/gated.ts";
import { inPlain } from "../../../components/internal/state/fromExport.ts";
import type { StoredResource } from "../../../components/internal/state/resource.ts";
import { nameIn, typeIn } from "../../../components/internal/util/urn.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { composeCommand, writeFiles } from "../../support/compose/projects.ts";
import { decryptedResources } from "../../support/released/decrypted.ts";
import { vmsRecording } from "../../support/released/stored.ts";
import {
  type Registered,
  recordResources,
  resolved,
  settled,
} from "../../support/stacks/registered.ts";
import { recordState } from "../../support/stacks/requests.ts";
import { withoutStackTraces } from "../../support/stackTraces.ts";
import type { Plan } from "../../support/vms/program.ts";
import { ALL_PARTS, composeFileOf, ETCD_VMS, SWARM_VMS } from "../../support/vms/project.ts";
import { harmOfUnrelated, harmToOtherVms, takenAlong } from "../../support/vms/takenAlong.ts";
import { scratchFolder } from "../../support/workshop.ts";

const VMS = [...ETCD_VMS, ...SWARM_VMS];
const PLAN: Plan = {
  lan: "lan",
  block: "10.0.0",
  capabilities: [],
  userData: "",
  images: { tiny: "tiny", redis: "redis", web: "web" },
  localImage: "sha256:tiny",
  vms: Object.fromEntries(
    VMS.map((name, index) => [name, { image: "bare", number: 11 + index, isOldFirst: true }]),
  ),
  members: ETCD_VMS,
  nodes: SWARM_VMS,
  parts: ALL_PARTS,
};

function outputsOf({ name, inputs }: Registered) {
  if (!name.startsWith("vm-")) return undefined;
  return { networkDatas: [{ ipAddress: inputs.networksAdvanced[0].ipv4Address }] };
}

/** Runs the program with its own VMs under Pulumi's mocks, and returns the state to be expected. */
async function mockedState(): Promise<StoredResource[]> {
  const folder = scratchFolder();
  const program = readFileSync(join(PROJECT, "test/support/vms/program.ts"), "utf8")
    .replace("../../../components/index.ts", join(PROJECT, "components/index.ts"))
    .replace(/"(@pulumi\/\w+)"/g, (_, name) => JSON.stringify(import.meta.resolve(name)))
    .replace('"plan.json"', JSON.stringify(join(folder, "plan.json")))
    .replace(
      '["compose.yaml"]',
      `["${folder}/compose.yaml"], composeCommand: ${JSON.stringify(composeCommand())}`,
    );
  writeFiles(folder, {
    "program.mts": program,
    "plan.json": JSON.stringify(PLAN),
    "compose.yaml": composeFileOf({ image: "redis" }),
    "file.sh": readFileSync(join(PROJECT, "test/support/hosts/file.sh")),
  });
  const seen = await recordResources({ project: "shop", stack: "vms" }, outputsOf);
  const state = recordState();
  await withoutStackTraces(() => import(join(folder, "program.mts")));
  await settled(seen);
  return state;
}

function historyIn(state: readonly StoredResource[]) {
  const projects = state.filter(({ urn }) => typeIn(urn) === "dockernet:index:ComposeProject");
  const urns = projects.map(({ urn }) => urn);
  return historyOf(urns, state.map(inPlain));
}

const namesOf = (resources: readonly StoredResource[]) => resources.map(({ urn }) => nameIn(urn));

describe("a program that creates its VMs, and uses every component on them", () => {
  let state: StoredResource[];
  before(async () => {
    state = await mockedState();
  });

  it("loses nothing on the other VMs when one VM is replaced", () => {
    assert.ok(namesOf(state).includes("shop-db2-1-s2-ready"));
    assert.deepEqual(harmToOtherVms(state), { e1: [], e2: [], s1: [], s2: [] });
  });

  it("loses no data when a resource that feeds an argument is replaced", () => {
    assert.deepEqual(harmOfUnrelated(state), []);
  });

  it("runs no script's down for a Docker object that a new VM replaces", () => {
    const objects = state.filter(
      ({ type, deletedWith }) => type.startsWith("docker:") && deletedWith,
    );
    const taken = objects.flatMap(({ urn }) => takenAlong(state, urn));
    assert.deepEqual(namesOf(taken.filter(({ type }) => type === "command:remote:Command")), []);
  });

  for (const [replaced, users] of Object.entries({
    "etcd-creation": ["etcd-e1@e1", "etcd-e2@e2", "demo@e1", "on-e1", "on-e2"],
    "demo-identity": ["on-e1", "on-e2"],
    "swarm-s1-identity": ["wide@s1", "idle@s1", "member"],
  })) {
    it(`still removes what lives on ${replaced} before that resource is replaced`, () => {
      const taken = namesOf(takenAlong(state, replaced));
      assert.deepEqual(
        users.filter((name) => !taken.includes(name)),
        [],
      );
    });
  }

  it("keeps a secret value secret when its dependencies are dropped", async () => {
    const value = withoutDependencies(pulumi.secret("word"));
    assert.deepEqual([await resolved(value), await pulumi.isSecret(value)], ["word", true]);
  });
});

describe("the state that 1.3.0 has recorded for that program", () => {
  let state: StoredResource[];
  before(() => {
    state = decryptedResources(vmsRecording("e13297f7"));
  });

  it("has the dangers of which the changelog warns", () => {
    const { e2 = [], s2 = [] } = harmToOtherVms(state);
    assert.ok(e2.includes("Command etcd-e1@e1"));
    assert.ok(s2.includes("Container shop-db1-1-s1"));
    assert.ok(harmOfUnrelated(state).includes("Volume hits-hits"));
  });
});

describe("the state that 1.4.0 has recorded for that program, after an accepted loss on s2", () => {
  it("expects the volume of s2 again only once a new container has been ready", () => {
    const state = decryptedResources(vmsRecording("460204e7"));
    const history = historyIn(state);
    const lostContainers = containersOn(history, "s2");
    const expectingVolumes = (resources: readonly StoredResource[]) =>
      [...withoutLostData(historyIn(resources), lostContainers).containers]
        .filter(([, { hasBeenReady }]) => hasBeenReady)
        .map(([resource]) => resource)
        .sort();

    assert.deepEqual(expectingVolumes(state), ["db1-1-s1"]);
    const withNewContainer = state.map((each) =>
      nameIn(each.urn) === "shop-db2-1-s2-ready"
        ? { ...each, outputs: { triggers: ["new"] } }
        : each,
    );
    assert.deepEqual(expectingVolumes(withNewContainer), ["db1-1-s1", "db2-1-s2"]);
  });
});
