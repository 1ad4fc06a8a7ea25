import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hostOf } from "../../../components/internal/util/nodeId.ts";
import { judgePlacement } from "../../../lab/operate/doctor/placement.ts";
import { runsClusterStore, swarmMigrationAdvice } from "../../../lab/operate/doctor/wayToSwarm.ts";
import { settingsOf } from "../../../lab/operate/state/environments.ts";
import { needsNoEngineHere } from "../../../lab/operate/state/labelled.ts";
import { participantsOf } from "../../../lab/verify/checks/kinds.ts";
import { Check } from "../../../stacks/checks/kinds.ts";
import { InferredHostRecord } from "../../../stacks/compat/inferredHosts.ts";
import { directionsTo } from "../../../stacks/environment/directions.ts";
import { parseConfig, settingPaths } from "../../../stacks/settings/config.ts";
import { fitToState } from "../../../stacks/settings/fitToState.ts";
import { firstHostProblem, inRecordedOrder } from "../../../stacks/settings/hostOrder.ts";
import { type HostRecord, hostRecordOf } from "../../../stacks/settings/hostRecord.ts";
import { readHostRecord } from "../../../stacks/settings/knownHosts.ts";
import { RECORD_TYPE } from "../../../stacks/settings/lastOutputs.ts";
import { unusedSettings } from "../../../stacks/settings/unused.ts";
import { settingsAfter } from "../../support/advice.ts";
import { naming } from "../../support/assertions.ts";
import { HOST_KEY as hostKey } from "../../support/hosts/hostKey.ts";
import { RELEASES } from "../../support/released/releases.ts";
import { readStored } from "../../support/released/stored.ts";
import { requestOf } from "../../support/stacks/requests.ts";
import { scratchFolder, uniqueName } from "../../support/workshop.ts";
import { buildWithMocks } from "../built.ts";

describe("placing labs on the user's hosts", () => {
  const keyFile = join(scratchFolder(), "key");
  before(() => execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]));

  const host = (n: number, more = {}) => ({
    name: `node${n}`,
    address: `10.0.8.${n}`,
    hostKey,
    keyFile,
    ...more,
  });
  const raw = (settings: object) =>
    Object.fromEntries(
      Object.entries({ hosts: [host(1), host(2)], ...settings }).map(([key, value]) => [
        key,
        typeof value === "string" ? value : JSON.stringify(value),
      ]),
    );
  const configOf = (settings: object) =>
    parseConfig({ project: "dockernet", stack: "vms" }, raw(settings));
  const ACROSS = { labs: ["overlay", "counter"], counter: { host: "node1", redisHost: "node2" } };
  const ON_SWARM = { ...ACROSS, labs: ["etcd", "swarm", "counter"] };

  /**
   * Returns the Pulumi state after a mocked `pulumi up` with `settings`. The state has only the
   * fields that the guards against data loss read.
   */
  const stateAfter = async (settings: object) => {
    const { seen, requests } = await buildWithMocks("vms", raw(settings));
    const typeOf = (parent: string) => parent.split("::")[2] ?? "";
    return requests.map((request) => {
      const type = request.getType();
      const name = request.getName();
      const urn = `urn:pulumi:vms::dockernet::${typeOf(request.getParent())}$${type}::${name}`;
      return {
        type,
        urn,
        outputs: seen.find((each) => each.type === type && each.name === name)?.inputs,
      };
    });
  };

  it("needs no local engine only if every selected lab is known to run remotely", () => {
    const name = uniqueName("placed");
    const withLabs = (labs: string[]) => {
      const config = { "dockernet:labs": labs, "dockernet:hosts": [host(1), host(2)] };
      writeFileSync(settingsOf(name), JSON.stringify({ config }));
      return needsNoEngineHere(name);
    };
    try {
      assert.deepEqual([["overlay"], ["overlay", "ports"], ["unknown"]].map(withLabs), [
        true,
        false,
        false,
      ]);
    } finally {
      rmSync(settingsOf(name));
    }
  });

  for (const lab of ["namespaces", "bridge", "links", "ports", "isolation", "counter", "macvlan"]) {
    it(`puts all resources, checks and topology nodes of ${lab} on the chosen host`, async () => {
      const { requests, checks, topology, hosts } = await buildWithMocks(
        "vms",
        raw({ labs: [lab], [lab]: { host: "node2" } }),
      );
      const ofType = (type: string) => requests.filter((each) => each.getType().startsWith(type));
      for (const each of ofType("docker:"))
        assert.match(each.getProvider(), /::node2::/, each.getName());
      for (const each of ofType("command:remote")) assert.match(each.getName(), /@node2$/);
      assert.equal(ofType("dockernet:index:DockerEngine").length, lab === "namespaces" ? 0 : 1);
      assert.equal(ofType("dockernet:index:EngineIdentity").length, 0);
      const places = [
        ...checks.flatMap((check) => participantsOf(Check.parse(check)).map(({ on }) => on)),
        ...topology.nodes.filter(({ kind }) => kind !== "host").map(({ id }) => hostOf(id)),
        ...Object.keys(hosts),
      ];
      assert.deepEqual([...new Set(places)], ["node2"]);
      assert.doesNotMatch(JSON.stringify(checks), /"(from|at)":"host"/);
    });
  }

  it("refuses an impossible placement, and names the setting at fault", () => {
    for (const [settings, setting] of [
      [{ labs: ["ports"], ports: { host: "node3" } }, "ports.host"],
      [{ ...ACROSS, labs: ["counter"] }, "counter.redisHost"],
      [{ ...ON_SWARM, swarm: { services: true } }, "swarm.services"],
      [{ ...ACROSS, counter: { redisHost: "node2" } }, "counter.redisHost"],
      [{ ...ACROSS, counter: { host: "node1", redisHost: "local" } }, "counter.redisHost"],
      [{ ...ACROSS, hosts: [host(1, { gone: true }), host(2)] }, "counter.host"],
    ] as const) {
      assert.throws(() => configOf(settings), naming(setting));
    }
  });

  it("allows the same port on two hosts, but not twice on one host", () => {
    const on = (host: string) =>
      configOf({
        labs: ["ports", "counter"],
        ports: { host, port: 80 },
        counter: { host: "node1", port: 80 },
      });
    assert.doesNotThrow(() => on("node2"));
    assert.throws(() => on("node1"), naming("counter.port", "ports.port"));
  });

  it("warns about a lab that stays on the workstation although hosts are configured", () => {
    const levels = (settings: object) =>
      judgePlacement(configOf({ labs: ["ports"], ...settings })).map(({ level }) => level);
    assert.deepEqual([{}, { hosts: [] }, { ports: { host: "node1" } }].flatMap(levels), [
      "warning",
      "ok",
      "ok",
    ]);
  });

  it("gives a URL for a port on 0.0.0.0, and otherwise an SSH tunnel command", () => {
    const to = (settings: object) => directionsTo(configOf(settings), "web", "node1", 80);
    assert.deepEqual(to({ publishAddress: "0.0.0.0" }), { urls: { web: "http://10.0.8.1:80/" } });
    assert.deepEqual(to({}).urls, {});
    assert.match(String(to({}).notes), /ssh -N -L 8080:127.0.0.1:80 root@10.0.8.1 /);
    const behind = to({
      publishAddress: "0.0.0.0",
      hosts: [host(1, { jump: { address: "10.0.9.1", hostKey } })],
    });
    assert.match(String(behind.notes), /-J root@10.0.9.1:22 root@10.0.8.1 /);
  });

  for (const settings of [ACROSS, ON_SWARM]) {
    it(`builds one hit counter for ${settings.labs}, chained after each host's containers`, async () => {
      const { seen, requests, urls } = await buildWithMocks(
        "vms",
        raw({ ...settings, publishAddress: "0.0.0.0" }),
      );
      const named = (type: string) =>
        seen.filter((each) => each.type === type).map(({ name }) => name);
      assert.deepEqual(named("dockernet:index:SwarmService"), []);
      assert.deepEqual(named("docker:index/volume:Volume"), ["hit-counter-hits"]);
      assert.match(urls.counter ?? "", /^http:\/\/10\.0\.8\.1:/);

      const followedBy = (type: string, name: string) => {
        const dependencies = requestOf(requests, type, name).getDependenciesList();
        return dependencies.flatMap(
          (urn) => /container:Container::(test\d+)$/.exec(urn)?.[1] ?? [],
        );
      };
      assert.deepEqual(followedBy("docker:index/container:Container", "hit-counter"), ["test12"]);
      assert.deepEqual(followedBy("docker:index/container:Container", "hit-counter-redis"), [
        "test13",
      ]);
      assert.deepEqual(followedBy("docker:index/volume:Volume", "hit-counter-hits"), []);
    });
  }

  it("keeps the swarm's own hit counter if the counter lab runs on a single host", () => {
    for (const counter of [{ host: "node1" }, { host: "node1", redisHost: "node1" }]) {
      assert.equal(configOf({ ...ON_SWARM, counter }).settings.swarm.services, true);
    }
  });

  it("deletes a swarm's running counter only with swarm.services: false", async () => {
    const withOwnCounter = await stateAfter({ labs: ["swarm"] });
    assert.throws(
      () => fitToState(configOf(ON_SWARM), withOwnCounter),
      naming("hits", "swarm.services: false"),
    );
    fitToState(configOf({ ...ON_SWARM, swarm: { services: false } }), withOwnCounter);
    fitToState(configOf(ON_SWARM), await stateAfter(ON_SWARM));
  });

  it("suggests switching to a swarm in one update if the overlay lab is not running", async () => {
    const refused = { ...ACROSS, labs: ["overlay", "counter", "ports"] };
    const state = await stateAfter(ON_SWARM);
    const updates = settingsAfter(
      swarmMigrationAdvice(configOf(refused), runsClusterStore(state)),
      refused,
    );
    assert.deepEqual(updates, [{ ...ACROSS, labs: ["etcd", "swarm", "counter", "ports"] }]);
  });

  it("suggests two updates from a running overlay to a swarm, keeping redis's volume", async () => {
    let state = await stateAfter(ACROSS);
    const updates = settingsAfter(
      swarmMigrationAdvice(configOf(ACROSS), runsClusterStore(state)),
      ACROSS,
    );
    assert.deepEqual(
      updates.map(({ labs }) => labs),
      [["etcd", "counter"], ON_SWARM.labs],
    );
    for (const update of updates) {
      fitToState(configOf(update), state);
      state = await stateAfter(update);
    }
    assert.deepEqual(updates.at(-1), ON_SWARM);
  });

  const certificates = { rotation: "2" };
  for (const [settings, named] of [
    [ON_SWARM, []],
    [{ ...ON_SWARM, labs: ["etcd", "swarm"], ports: {} }, ["ports", "counter"]],
    [{ labs: ["etcd"], overlay: { nodes: 3 } }, ["overlay.nodes"]],
    [{ labs: ["etcd"], overlay: { nodes: 3 }, hosts: [] }, []],
    [{ labs: ["etcd"], overlay: { nodes: 3, mtu: 1400 }, hosts: [] }, ["overlay.mtu"]],
    [{ labs: ["etcd"], overlay: { certificates } }, ["overlay.certificates"]],
    [{ labs: ["etcd"], overlay: { certificates }, hosts: [] }, ["overlay.certificates"]],
    [{ labs: ["overlay"], etcd: { tls: true }, hosts: [] }, ["etcd.tls"]],
    [{ labs: ["etcd"], etcd: { certificates } }, []],
    [{ labs: ["etcd"], etcd: { certificates }, hosts: [] }, ["etcd.certificates"]],
    [{ labs: ["overlay"], overlay: { certificates, tls: true }, hosts: [] }, []],
    [{ labs: ["swarm"], swarm: { nodes: 3, managers: 1 } }, ["swarm.nodes"]],
    [{ labs: ["swarm"], overlay: { nodes: 3 }, hosts: [] }, ["overlay.nodes"]],
  ] as const) {
    it(`names [${named}] as without effect in ${JSON.stringify(settings)}`, () => {
      const warnings = unusedSettings({
        ...configOf(settings),
        given: settingPaths(raw(settings)),
      });
      assert.deepEqual(
        warnings.map((warning) => warning.split(" ")[0]),
        named.map((path) => `dockernet:${path}`),
      );
    });
  }

  for (const lab of ["overlay", "swarm"]) {
    it(`keeps the numbers of ${lab}'s hosts when hosts are reordered, added or removed`, async () => {
      const settings = (...all: number[]) => ({ labs: [lab], hosts: all.map((n) => host(n)) });
      const { config, topology } = await buildWithMocks("vms", raw(settings(1, 2, 3)));
      const last = hostRecordOf(config);
      const inferred = InferredHostRecord.parse({ hosts: {}, topology });
      const essence = ({ hosts, swarmFirstHost }: HostRecord) => [
        hosts.map((each) => `${each.name} ${each.number}`),
        swarmFirstHost,
      ];
      assert.deepEqual(essence(inferred), essence(last));
      const numbered = (...all: number[]) =>
        inRecordedOrder(configOf(settings(...all)).hosts, last).map(
          ({ name, number }) => `${name} ${number}`,
        );
      assert.deepEqual(numbered(3, 1, 2), ["node1 0", "node2 1", "node3 2"]);
      assert.deepEqual(numbered(4, 3, 1), ["node1 0", "node3 2", "node4 1"]);
      assert.equal(firstHostProblem(configOf(settings(3, 1)), last), undefined);
      assert.equal(firstHostProblem(configOf(settings(2, 3)), last) !== undefined, lab === "swarm");
    });
  }

  it("throws if the state's host record, or an older state's topology, is damaged", () => {
    const config = configOf({ labs: ["swarm"], hosts: [host(1), host(2)] });
    const fitTo = (outputs: Record<string, unknown>) =>
      fitToState(config, [{ urn: "urn", type: RECORD_TYPE, outputs }]);
    const older = { hosts: {}, topology: { nodes: [] } };
    assert.equal(fitTo(older).hosts.length, 2);
    assert.equal(fitTo({ hostRecord: { ...hostRecordOf(config), addedLater: 1 } }).hosts.length, 2);
    assert.throws(() => fitTo({ ...older, hostRecord: null }), naming("stack import"));
    assert.throws(
      () => fitTo({ ...older, hostRecord: { hosts: [{ name: "a", number: "0" }] } }),
      naming("hosts.0.number"),
    );
    assert.throws(
      () => fitTo({ ...older, topology: { nodes: [{}] } }),
      naming("topology.nodes.0.id"),
    );
  });

  it("infers the hosts from the stored state of every release", () => {
    for (const { commit } of RELEASES) {
      const { resources } = JSON.parse(readStored(commit).state).deployment;
      const nodes = readHostRecord("vms", resources).hosts.filter(
        ({ practiceNode }) => practiceNode,
      );
      assert.deepEqual(
        nodes.map(({ name, number }) => `${name} ${number}`),
        ["docker-node1 0", "docker-node2 1"],
        commit,
      );
    }
  });
});
