import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import type { Host } from "../../../../../components/host/HostScript.ts";
import { readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { SwarmRolesRecord } from "../../../../../components/internal/state/records/swarm.ts";
import { run } from "../../../../../components/internal/util/run.ts";
import {
  listedNodeOf,
  managersWarning,
  type SwarmPlace,
} from "../../../../../components/swarm/cluster/settings.ts";
import { SwarmCluster, type SwarmNode } from "../../../../../components/swarm/SwarmCluster.ts";
import { SwarmNetwork } from "../../../../../components/swarm/SwarmNetwork.ts";
import {
  SwarmService,
  type SwarmServiceArgs,
} from "../../../../../components/swarm/SwarmService.ts";
import {
  type ResolvedServiceArgs,
  serviceParts,
  updateDelaySec,
} from "../../../../../components/swarm/service/spec.ts";
import { BUILDS } from "../../../../../index.ts";
import { buildLabs } from "../../../../../stacks/environment/buildLabs.ts";
import { parseConfig } from "../../../../../stacks/settings/config.ts";
import { publicAddressWarnings } from "../../../../../stacks/settings/publicAddresses.ts";
import { naming } from "../../../../support/assertions.ts";
import { HOST_KEY } from "../../../../support/hosts/hostKey.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  resolved,
  settled,
  textOf,
} from "../../../../support/stacks/registered.ts";
import { scratchFolder } from "../../../../support/workshop.ts";

const REMOTE = "command:remote:Command";
const host = (address: string): Host => ({
  kind: "ssh",
  connection: { host: address, privateKey: "k", hostKey: "ssh-ed25519 AAAA" },
});
const node = (number: number, more: Partial<SwarmNode> = {}): SwarmNode => ({
  nodeName: `node${number}`,
  address: `10.0.0.1${number}`,
  host: host(`10.0.0.1${number}`),
  ...more,
});
const manager = (number: number) => node(number, { role: "manager" });

describe("the components of Swarm mode", () => {
  let seen: Registered[];
  beforeEach(async () => {
    seen = await recordResources();
  });
  const scriptOf = (name: string): string => textOf(inputsOf(seen, REMOTE, name).stdin);

  it("SwarmCluster joins the other nodes to the first manager, and keeps the join token secret", async () => {
    const cluster = new SwarmCluster("swarm", {
      nodes: [manager(1), node(2, { labels: { disk: "ssd" } })],
    });
    await settled(seen);
    assert.doesNotMatch(scriptOf("swarm-node1"), /^(JOIN|TOKEN)=/m);
    const clusterId = await resolved(cluster.clusterId);
    const joining = [`CLUSTER='${clusterId}'`, "JOIN='10.0.0.11'", "TOKEN='SWMTKN-1-a-b'"];
    naming(...joining)({ message: scriptOf("swarm-node2") });
    assert.equal(
      typeof inputsOf(seen, REMOTE, "swarm-node2").stdin,
      "object",
      "a text with the token is secret",
    );
    assert.equal(inputsOf(seen, REMOTE, "swarm-node1").logging, "none");
    assert.match(
      scriptOf("swarm-roles"),
      /^NODES='\w{25} node1 manager active\n\w{25} node2 worker active disk=ssd'$/m,
    );
    assert.doesNotMatch(scriptOf("swarm-roles"), /SWMTKN-1-a-b/);
  });

  it("SwarmCluster gives the first manager the others' addresses, so a rebuilt host starts no second swarm", async () => {
    new SwarmCluster("swarm", { nodes: [manager(2), manager(1), manager(3)] });
    await settled(seen);
    assert.match(scriptOf("swarm-node2"), /^OTHERS='10\.0\.0\.11 10\.0\.0\.13'$/m);
  });

  it("an even number of managers causes a warning", () => {
    assert.deepEqual([1, 2, 3, 4].filter(managersWarning), [2, 4]);
  });

  it("roles.sh gets a node's id, name, role, availability and sorted labels", () => {
    const nodeLine = (id: string, place: SwarmPlace) =>
      SwarmRolesRecord.format({ clusterId: "", nodes: [listedNodeOf(id, place)], leaverIds: [] })
        .NODES;
    assert.equal(nodeLine("x", { nodeName: "a", address: "10.0.0.1" }), "x a worker active");
    const labels = { z: "1", a: "2" };
    const drained = {
      nodeName: "a",
      address: "10.0.0.1",
      role: "manager",
      availability: "drain",
      labels,
    } as const;
    assert.equal(nodeLine("x", drained), "x a manager drain a=2 z=1");
  });

  it("SwarmNetwork declares one script on the manager, and one for each host in `users`", async () => {
    const args = { networkName: "demo", manager: host("10.0.0.11"), clusterId: "c1", mtu: 1400 };
    new SwarmNetwork("demo", { ...args, users: [{ host: host("10.0.0.12"), image: "sha256:0" }] });
    await settled(seen);
    assert.match(scriptOf("demo"), /^ATTACHABLE='true'\nCLUSTER='c1'\nENCRYPTED='false'$/m);
    assert.match(
      scriptOf("demo"),
      /^LABELS='dockernet\.project=dockernet\ndockernet\.stack=practice'\nMTU='1400'$/m,
    );
    assert.match(scriptOf("demo-user-1"), /^IMAGE='sha256:0'$/m);
  });

  it("an encrypted SwarmNetwork is refused on a kernel that has no ESP", async () => {
    const script = readScript(
      new URL("../../../../../components/swarm/network/encryption.sh", import.meta.url),
    );
    const says = (encrypted: boolean, state: string) =>
      run("sh", [
        "-c",
        `ENCRYPTED=${encrypted}\n${script}\nrefuse() { echo "$1"; exit 1; }\nprint_module_state() { echo ${state}; }\nrequire_encryption`,
      ]).catch(({ stdout }: { readonly stdout: string }) => stdout);
    assert.match(await says(true, "missing"), /^the kernel of \S+ has no ESP \(esp4\)/);
    for (const [encrypted, state] of [
      [true, "available"],
      [true, "unknown"],
      [false, "missing"],
    ] as const)
      assert.equal(await says(encrypted, state), "");
  });

  const service = (args: Partial<SwarmServiceArgs> = {}) =>
    new SwarmService("web", {
      serviceName: "web",
      manager: host("10.0.0.11"),
      clusterId: "c1",
      image: "sha256:0",
      ...args,
    });

  it("SwarmService passes one JSON spec to its script, with the owner labels added", async () => {
    service({ labels: { a: "b" }, replicas: 2 });
    await settled(seen);
    assert.match(scriptOf("web"), /^OWNER='dockernet\/practice'$/m);
    const spec = JSON.parse(/^SPEC='(.*)'$/m.exec(scriptOf("web"))?.[1] ?? "");
    assert.deepEqual(spec.Labels, {
      a: "b",
      "dockernet.project": "dockernet",
      "dockernet.stack": "practice",
    });
    assert.deepEqual(spec.Mode, { Replicated: { Replicas: 2 } });
    // Pulumi keeps the previous arguments if an update fails, so Swarm must roll back to match.
    assert.deepEqual(
      [spec.UpdateConfig.FailureAction, spec.RollbackConfig.FailureAction],
      ["rollback", "pause"],
    );
  });

  it("a service's spec matches earlier releases byte for byte, so an upgrade replaces no task", () => {
    const labels = { a: "b" };
    const shape: ResolvedServiceArgs = {
      serviceName: "web",
      image: "sha256:0",
      networks: ["demo"],
      maxPerNode: 1,
      labels,
      stopGraceSec: 30,
      constraints: ["node.role==worker"],
      endpointMode: "vip",
      command: ["run"],
      environment: { B: "2", A: "1" },
      capabilities: ["CHOWN"],
      volume: { name: "v", path: "/data" },
      publish: [{ address: "0.0.0.0", port: 8080, containerPort: 80, mode: "ingress" }],
      update: { parallelism: 2, delaySec: 3, order: "start-first" },
    };
    const stored = {
      Name: "web",
      Labels: labels,
      TaskTemplate: {
        ContainerSpec: {
          Image: "sha256:0",
          Args: ["run"],
          Env: ["A=1", "B=2"],
          Init: true,
          StopGracePeriod: 30_000_000_000,
          CapabilityDrop: ["ALL"],
          CapabilityAdd: ["CAP_CHOWN"],
          Mounts: [{ Type: "volume", Source: "v", Target: "/data" }],
          Labels: labels,
        },
        Networks: [{ Target: "demo" }],
        Placement: { Constraints: ["node.role==worker"], MaxReplicas: 1 },
        RestartPolicy: { Condition: "any", Delay: 1_000_000_000 },
      },
      Mode: { Global: {} },
      UpdateConfig: {
        Parallelism: 2,
        Delay: 3_000_000_000,
        FailureAction: "rollback",
        Order: "start-first",
      },
      RollbackConfig: { Parallelism: 1, Delay: 0, FailureAction: "pause", Order: "stop-first" },
      EndpointSpec: {
        Mode: "vip",
        Ports: [{ Protocol: "tcp", TargetPort: 80, PublishedPort: 8080, PublishMode: "ingress" }],
      },
    };
    assert.equal(serviceParts(shape, "c1").spec, JSON.stringify(stored));
    const { ContainerSpec: container } = specOf({ healthcheck: "true" }).TaskTemplate;
    assert.deepEqual(
      [container.Healthcheck.Interval, container.Healthcheck.Retries],
      [1_000_000_000, 10],
    );
  });

  /** Returns the parsed Swarm spec of a service with the given arguments. */
  const specOf = (args: Partial<ResolvedServiceArgs>) =>
    JSON.parse(serviceParts({ serviceName: "web", image: "sha256:0", ...args }, "c1").spec);

  it("a service takes the same ports, mounts, capabilities and limits as a Container", () => {
    const { TaskTemplate: task, EndpointSpec: endpoint } = specOf({
      publish: [
        { address: "0.0.0.0", port: 53, containerPort: 1053, lastPort: 54, protocol: "udp" },
      ],
      volume: { name: "v", path: "/v", labels: { a: "b" } },
      mounts: [
        { type: "bind", source: "/etc", target: "/e", readOnly: true },
        { type: "tmpfs", target: "/t" },
      ],
      capabilities: ["CAP_NET_RAW", "NET_ADMIN"],
      dropCapabilities: [],
      memory: 64,
      cpus: 0.5,
      reservation: { memory: 16 },
      networks: ["demo"],
      aliases: ["db"],
      extraHosts: { one: "10.0.0.1" },
      restart: "no",
    });
    const port = { Protocol: "udp", PublishMode: "host" };
    assert.deepEqual(endpoint.Ports, [
      { ...port, TargetPort: 1053, PublishedPort: 53 },
      { ...port, TargetPort: 1054, PublishedPort: 54 },
    ]);
    const container = task.ContainerSpec;
    assert.deepEqual(container.Mounts, [
      { Type: "volume", Source: "v", Target: "/v", VolumeOptions: { Labels: { a: "b" } } },
      { Type: "bind", Source: "/etc", Target: "/e", ReadOnly: true },
      { Type: "tmpfs", Target: "/t" },
    ]);
    assert.deepEqual(
      [container.CapabilityAdd, container.CapabilityDrop],
      [["CAP_NET_RAW", "CAP_NET_ADMIN"], []],
    );
    assert.deepEqual(container.Hosts, ["10.0.0.1 one"]);
    assert.deepEqual(task.Resources, {
      Limits: { MemoryBytes: 67_108_864, NanoCPUs: 500_000_000 },
      Reservations: { MemoryBytes: 16_777_216 },
    });
    assert.deepEqual(task.Networks, [{ Target: "demo", Aliases: ["db"] }]);
    assert.equal(task.RestartPolicy.Condition, "none");
  });

  it("a job has one replica and no restarts, and any change to its spec replaces the job", async () => {
    service({ job: true });
    await settled(seen);
    const [spec = ""] = (inputsOf(seen, REMOTE, "web").triggers as string[]).slice(-1);
    const { Mode: mode, TaskTemplate: task } = JSON.parse(spec);
    assert.deepEqual(
      [mode, task.RestartPolicy.Condition],
      [{ Replicated: { Replicas: 1 } }, "none"],
    );
  });

  it("a rolling update of tasks with host ports pauses 10 s by default, for a load balancer's sake", () => {
    const host = { address: "0.0.0.0", port: 8080, containerPort: 80 };
    const shape = { update: {}, publish: [host], replicas: 2 };
    assert.equal(updateDelaySec(shape), 10);
    assert.equal(updateDelaySec({ ...shape, replicas: undefined }), 10);
    assert.equal(updateDelaySec({ ...shape, replicas: 1 }), 0);
    assert.equal(updateDelaySec({ ...shape, publish: [{ ...host, mode: "ingress" }] }), 0);
    assert.equal(updateDelaySec({ ...shape, publish: [] }), 0);
    assert.equal(updateDelaySec({ ...shape, update: { delaySec: 0 } }), 0);
  });
});

describe("the swarm lab on the user's own hosts", () => {
  const keyFile = join(scratchFolder(), "key");

  it("reserves its names on each host, and publishes its port only if publishAddress is 0.0.0.0", async () => {
    spawnSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]);
    const hosts = [1, 2].map((at) => ({
      name: `h${at}`,
      address: `10.0.0.${at}`,
      hostKey: HOST_KEY,
      keyFile,
    }));
    const config = (publishAddress: string) =>
      parseConfig(
        { project: "p", stack: "s" },
        { labs: '["swarm"]', hosts: JSON.stringify(hosts), publishAddress },
      );
    for (const [publishAddress, ports, warnings] of [
      ["127.0.0.1", 0, 1],
      ["0.0.0.0", 1, 0],
    ] as const) {
      const seen = await recordResources();
      const { urls, checks } = buildLabs(BUILDS, config(publishAddress));
      await settled(seen);
      const variable = (name: string, script: string) =>
        new RegExp(`^${name}='(.*)'$`, "m")
          .exec(textOf(inputsOf(seen, REMOTE, script).stdin))?.[1]
          ?.replaceAll("'\\''", "'") ?? "";
      assert.deepEqual(
        [1, 2].map((at) => variable("NAMES", `names-h${at}@h${at}`)),
        [
          "container/p-s-test12 container/p-s-outsider network/p-s-demo volume/p-s-swarm-hits service/p-s-swarm-redis service/p-s-swarm-web",
          "container/p-s-test13 network/p-s-demo",
        ],
      );
      assert.equal(JSON.parse(variable("SPEC", "web@h1")).EndpointSpec.Ports.length, ports);
      assert.equal(Object.keys(urls).length, ports);
      assert.equal(checks.filter(({ id }) => id.startsWith("11.6")).length, 2 * ports);
      assert.equal(publicAddressWarnings(config(publishAddress)).length, warnings);
    }
  });
});
