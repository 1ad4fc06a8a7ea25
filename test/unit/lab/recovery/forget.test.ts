import assert from "node:assert/strict";
import { formerServicesOf } from "../../../../components/compose/plan/formerServices.ts";
import { lostData } from "../../../../components/container/volume/lostData.ts";
import { recordedServicesIn } from "../../../../components/host/data/recorded.ts";
import type { Response } from "../../../../components/host/machines/knock.ts";
import type { Machine } from "../../../../components/host/machines/recorded.ts";
import { expectedTraces, showsTrace } from "../../../../components/host/machines/traces.ts";
import { inPlain } from "../../../../components/internal/state/fromExport.ts";
import { DataRecord } from "../../../../components/internal/state/records/data.ts";
import { EtcdQuorumRecord } from "../../../../components/internal/state/records/etcd.ts";
import type { StoredResource } from "../../../../components/internal/state/resource.ts";
import { nameIn } from "../../../../components/internal/util/urn.ts";
import { LabError } from "../../../../lab/hosts/errors.ts";
import { forgetMachines, resourcesToForget } from "../../../../lab/recovery/forget.ts";
import { etcdAdvice, refuseProtected } from "../../../../lab/recovery/losses.ts";
import { missingMachines } from "../../../../lab/recovery/missingMachines.ts";
import { referenceTo } from "../../../../lab/recovery/state.ts";
import { applicationHistory } from "../../../../stacks/settings/application.ts";
import { decryptedResources } from "../../../support/released/decrypted.ts";
import { templateRecording } from "../../../support/released/stored.ts";

type State = readonly StoredResource[];

const responding = (kind: Response["kind"]) => async () => ({ kind, reason: "" });
const lostIn = (state: State, host: string) =>
  missingMachines(host, state.map(inPlain), responding("silent"));
const forgottenIn = async (state: State, host: string) =>
  resourcesToForget(state, await lostIn(state, host));
const afterLoss = async (state: State, host: string) =>
  forgetMachines(state, await lostIn(state, host));
const names = (state: State) => state.map(({ urn }) => nameIn(urn)).sort();

/** Asserts what `pulumi stack import` demands: every edge points to an earlier resource. */
function assertIntact(state: State): void {
  const earlier = new Set<string | undefined>([undefined]);
  for (const each of state) {
    const { parent, provider, deletedWith, dependencies = [], replaceWith = [] } = each;
    const ofProperties = Object.values(each.propertyDependencies ?? {}).flatMap(
      (urns) => urns ?? [],
    );
    for (const edge of [
      parent,
      provider,
      deletedWith,
      ...dependencies,
      ...replaceWith,
      ...ofProperties,
    ])
      assert.ok(earlier.has(edge), `${each.urn} -> ${edge}`);
    earlier.add(each.urn).add(referenceTo(each));
  }
}

const command = (name: string, connection: object, stdin = ""): StoredResource => ({
  urn: `urn:pulumi:production::shop::command:remote:Command::${name}`,
  type: "command:remote:Command",
  inputs: { connection, stdin },
});

describe("forgetting a lost host, in the states of 1.2.0", function () {
  this.timeout(30_000);
  const NODE2 = "198.51.100.12";
  let shop: State;
  let labs: State;
  before(() => {
    shop = decryptedResources(templateRecording("e43d33a3"));
    labs = decryptedResources("e43d33a3");
  });

  it("forgets what was on the worker, by its name or its address, and names its volume", async () => {
    for (const host of ["node2", NODE2, `${NODE2}:22`]) {
      const forgotten = await forgottenIn(shop, host);
      assert.deepEqual(names(forgotten), [
        "app-back-mtu-1@node2",
        "app-back-user-1@node2",
        "app-db-1-node2",
        "app-db-1-node2-ready",
        "app-db-1-node2-volumes",
        "app-image-127.0.0.1:5999/postgres-node2",
        "app-node2",
        "app-reattach@node2",
        "node2",
        "swarm-node2",
        "swarm-role-of-node2",
      ]);
      assert.deepEqual(lostData(forgotten.map(inPlain)), ["the volume shop-production_data"]);
    }
  });

  it("keeps the manager's dependents on the worker", async () => {
    const forgotten = await forgottenIn(shop, "node1");
    const expected = shop.filter(({ id, urn }) => id && /node1|swarm-roles/.test(urn));
    assert.deepEqual(names(forgotten), names(expected));
    assert.deepEqual(lostData(forgotten.map(inPlain)), []);
  });

  it("leaves a valid state, in which only the project's record has other values", async () => {
    const losses = [
      [shop, "node1"],
      [shop, "node2"],
      [labs, "docker-node1"],
      [labs, "docker-node2"],
    ] as const;
    for (const [state, host] of losses) {
      const kept = await afterLoss(state, host);
      assertIntact(kept);
      for (const { urn, inputs, outputs } of kept.filter((each) => !each.urn.endsWith("-record"))) {
        const former = state.find((each) => each.urn === urn);
        assert.deepEqual([inputs, outputs], [former?.inputs, former?.outputs]);
      }
    }
  });

  it("goes on guarding the data of the other host", async () => {
    const guardedAfter = async (host: string) => {
      const history = applicationHistory((await afterLoss(shop, host)).map(inPlain));
      const services = formerServicesOf(history).map(
        ({ name, stores }) => `${name} ${stores.length}`,
      );
      return [
        history.record?.projectName,
        services,
        history.keptData?.some((line) => line.includes("_data")),
      ];
    };
    assert.deepEqual(await guardedAfter("node1"), ["shop-production", ["db 1"], true]);
    assert.deepEqual(await guardedAfter("node2"), ["shop-production", ["proxy 0", "web 0"], false]);
  });

  it("drops the lost database from the record beside the provider of a refused update", async () => {
    const old = shop.find(({ id, urn }) => id && urn.endsWith("::app-node2")) ?? assert.fail();
    const settings = { host: "ssh://admin@198.51.100.99:22", sshOpts: ["ssh-ed25519 NEW"] };
    const next = { ...old, id: "next", inputs: settings, outputs: settings };
    const state = shop.flatMap((each) => (each === old ? [next, { ...old, delete: true }] : each));
    const { record } = applicationHistory((await afterLoss(state, NODE2)).map(inPlain));
    assert.equal(record?.services.db, undefined);
    assert.ok(record?.services.web);
  });

  it("refuses to forget a protected resource, and names it in the command that lifts that", async () => {
    const state = shop.map((each) => ({ ...each, protect: each.urn.endsWith("::app-db-1-node2") }));
    refuseProtected("production", await forgottenIn(state, "node1"));
    const forgotten = await forgottenIn(state, "node2");
    assert.throws(
      () => refuseProtected("production", forgotten),
      /^pulumi state unprotect .* '\S+:Container::app-db-1-node2'$/m,
    );
  });

  it("forgets a program's own command on the host, and keeps that command's child elsewhere", async () => {
    const own = command("own", { host: NODE2 });
    const child = {
      ...command("child", { host: NODE2, port: 2222 }),
      parent: own.urn,
      deletedWith: own.urn,
    };
    const kept = await afterLoss([...shop, own, child], "node2");
    assertIntact(kept);
    assert.deepEqual(
      names(kept).filter((name) => ["own", "child"].includes(name)),
      ["child"],
    );
  });

  it("keeps the proof that the etcd cluster exists, and names the survivor", async () => {
    assert.deepEqual(etcdAdvice(labs.map(inPlain)), []);
    for (const [lost, survivor] of [
      [1, 2],
      [2, 1],
    ]) {
      const kept = (await afterLoss(labs, `docker-node${lost}`)).map(inPlain);
      assert.ok(EtcdQuorumRecord.readAll(kept).some(({ rosterDigest }) => rosterDigest));
      assert.match(String(etcdAdvice(kept)), new RegExp(`continueFrom: "docker-node${survivor}"`));
    }
  });

  it("refuses an unknown host, a host that answers, and a host that cannot be asked", async () => {
    await assert.rejects(lostIn(shop, "node"), /node1, node2/);
    for (const kind of ["answers", "unclear"] as const)
      await assert.rejects(missingMachines("node2", shop.map(inPlain), responding(kind)), LabError);
  });

  it("keeps a living machine of the same name, and refuses to guess between two silent machines", async () => {
    const login = { host: "198.51.100.99", hostKey: "ssh-ed25519 NEW" };
    const state = [...shop, command("next@node2", login, "STEP='1'\n")].map(inPlain);
    const ask = ({ address }: Machine) => responding(address === NODE2 ? "silent" : "answers")();
    assert.deepEqual(
      (await missingMachines("node2", state, ask)).map(({ address }) => address),
      [NODE2],
    );
    await assert.rejects(lostIn(state, "node2"), /100\.12:22, .*100\.99:22/);
  });

  it("tells a machine with a rotated key from a new machine, unless its engine is silent", async () => {
    const [machine = assert.fail()] = await lostIn(shop, "node2");
    const expected = expectedTraces(machine, shop.map(inPlain));
    const database = shop.find(({ id, urn }) => id && urn.endsWith("::app-db-1-node2"));
    assert.equal(showsTrace(`other\n${database?.id}`, expected), true);
    assert.equal(showsTrace("other", expected), false);
    assert.ok(showsTrace("engine does not answer", expected) instanceof Error);
  });
});

describe("a lost VM whose successor has the same host key", () => {
  const hostKey = "ssh-ed25519 AAAA";
  const stateWith = (formerId: string) => [
    {
      urn: "urn:pulumi:production::shop::cloud:index:Vm::node2",
      type: "cloud:index:Vm",
      id: "new",
    },
    command("a@node2", { host: "10.0.0.1", hostKey }, `MACHINE='${formerId}'\nSTEP='a'\n`),
    command("b@node2", { host: "10.0.0.2", hostKey }, "MACHINE='new'\nSTEP='b'\n"),
  ];
  const ask = async ({ address }: Machine): Promise<Response> => ({
    kind: address === "10.0.0.2" ? "answers" : "silent",
    reason: "",
  });

  it("is told from the successor by its resource's id", async () => {
    const state = stateWith("old");
    const lost = await missingMachines("node2", state.map(inPlain), ask);
    assert.deepEqual(names(resourcesToForget(state, lost)), ["a@node2"]);
  });

  it("is told by its serial from a successor that has the same id", async () => {
    const environment = { DOCKERNET_ID: "new", DOCKERNET_SERIAL: "second", DOCKERNET_TOKEN: "t" };
    const state = [
      ...stateWith("new").slice(0, 2),
      command(
        "b@node2",
        { host: "10.0.0.2", hostKey },
        "MACHINE='new'\nSTEP='b'\ndockernet_machine='second'\n",
      ),
      {
        urn: "urn:pulumi:production::shop::cloud:index:Vm$command:local:Command::node2-serial",
        type: "command:local:Command",
        outputs: { environment },
      },
    ];
    const lost = await missingMachines("node2", state.map(inPlain), ask);
    assert.deepEqual(names(resourcesToForget(state, lost)), ["a@node2"]);
  });

  it("is not lost if only the address of the same VM has changed", () =>
    assert.rejects(missingMachines("node2", stateWith("new").map(inPlain), ask), LabError));
});

describe("the record of a swarm service whose data is on a lost host", () => {
  it("is forgotten with that host, and stays if the other host is lost", async () => {
    const recorded = decryptedResources(templateRecording("cbf80df7"));
    const onNode2 = recordedServicesIn(recorded.map(inPlain)).flatMap(({ mounts }) => mounts);
    const type = "dockernet:index:SwarmService";
    const service = { urn: `urn:pulumi:production::shop::${type}::store`, type };
    const record = {
      urn: `urn:pulumi:production::shop::${type}$command:local:Command::store-data`,
      type: "command:local:Command",
      outputs: { environment: DataRecord.format({ mounts: onNode2, node: "node2" }) },
    };
    const state = [...recorded, service, record];
    assert.ok(names(await forgottenIn(state, "node2")).includes("store-data"));
    assert.ok(!names(await forgottenIn(state, "node1")).includes("store-data"));
  });
});
