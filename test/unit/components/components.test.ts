import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { fileURLToPath } from "node:url";
import * as pulumi from "@pulumi/pulumi";
import { healthProbe } from "../../../components/container/args/healthProbes.ts";
import { Container } from "../../../components/container/Container.ts";
import { HitCounter } from "../../../components/container/HitCounter.ts";
import { HostScript } from "../../../components/host/HostScript.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { MacvlanNetwork } from "../../../components/network/MacvlanNetwork.ts";
import { NetworkNamespace } from "../../../components/network/NetworkNamespace.ts";
import { VethPair } from "../../../components/network/VethPair.ts";
import { EndpointRelease } from "../../../components/overlay/EndpointRelease.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  resolved,
  settled,
} from "../../support/stacks/registered.ts";

const COMMAND = "command:local:Command";
const LOCAL = { kind: "local" } as const;
const CONTAINER = "docker:index/container:Container";
const IMAGE = "docker:index/remoteImage:RemoteImage";
const NETWORK = "docker:index/network:Network";
const LABELS = { "dockernet.stack": "practice" };

describe("components", () => {
  let seen: Registered[];
  beforeEach(async () => {
    seen = await recordResources();
  });
  const made = () => seen.map(({ type, name }) => `${type} ${name}`);

  it("BridgeNetwork creates one bridge network whose gateway is the subnet's first address", async () => {
    const lab = new BridgeNetwork("lab", {
      networkName: "lab-net",
      subnet: "172.30.5.0/24",
      labels: LABELS,
    });
    assert.equal(await resolved(lab.networkName), "lab-net");
    assert.deepEqual(made(), [
      "dockernet:index:BridgeNetwork lab",
      "docker:index/network:Network lab",
    ]);
    assert.deepEqual(inputsOf(seen, "docker:index/network:Network", "lab"), {
      name: "lab-net",
      driver: "bridge",
      internal: false,
      ipamConfigs: [{ subnet: "172.30.5.0/24", gateway: "172.30.5.1" }],
      options: { "com.docker.network.enable_ipv6": "false" },
      labels: [{ label: "dockernet.stack", value: "practice" }],
    });
  });

  it("BridgeNetwork passes on ipRange, ipv6 and options, and lets Docker choose an omitted subnet", async () => {
    const blocks = { subnet: "172.30.5.0/24", ipRange: "172.30.5.128/25", ipv6: "fd00:1::/64" };
    const both = new BridgeNetwork("both", {
      networkName: "both",
      ...blocks,
      internal: true,
      options: { mtu: "1400" },
    });
    const free = new BridgeNetwork("free", { networkName: "free" });
    await Promise.all([both, free].map(({ networkId }) => resolved(networkId)));
    const { labels, ...inputs } = inputsOf(seen, NETWORK, "both");
    assert.deepEqual(inputs, {
      name: "both",
      driver: "bridge",
      internal: true,
      ipv6: true,
      options: { mtu: "1400" },
      ipamConfigs: [
        { subnet: blocks.subnet, gateway: "172.30.5.1", ipRange: blocks.ipRange },
        { subnet: blocks.ipv6, gateway: "fd00:1::1" },
      ],
    });
    // The only label is a hash of the options, so that changing an option replaces the network.
    assert.equal((labels as unknown[]).length, 1);
    assert.equal(inputsOf(seen, NETWORK, "free").ipamConfigs, undefined);
  });

  it("MacvlanNetwork defaults to bridge mode and the first address as gateway, and accepts overrides", async () => {
    const lan = new MacvlanNetwork("lan", {
      networkName: "lan-net",
      parent: "eth1",
      subnet: "172.30.5.0/24",
      ipRange: "172.30.5.0/24",
    });
    assert.equal(await resolved(lan.gateway), "172.30.5.1");
    assert.deepEqual(inputsOf(seen, NETWORK, "lan"), {
      name: "lan-net",
      driver: "macvlan",
      options: { parent: "eth1", macvlan_mode: "bridge" },
      ipamConfigs: [{ subnet: "172.30.5.0/24", gateway: "172.30.5.1", ipRange: "172.30.5.0/24" }],
    });
    const range = { gateway: "172.30.5.254", ipRange: "172.30.5.64/26", mode: "private" } as const;
    const other = new MacvlanNetwork("other", {
      networkName: "n",
      parent: "eth1",
      subnet: "172.30.5.0/24",
      ...range,
    });
    await resolved(other.networkId);
    const { options, ipamConfigs } = inputsOf(seen, NETWORK, "other");
    assert.deepEqual(options, { parent: "eth1", macvlan_mode: "private" });
    assert.deepEqual(ipamConfigs, [
      { subnet: "172.30.5.0/24", gateway: range.gateway, ipRange: range.ipRange },
    ]);
  });

  it("ServiceImage pulls an image by reference, and keeps the image when the stack is destroyed", async () => {
    const image = new ServiceImage("redis", { source: { reference: "redis:7@sha256:abc" } });
    assert.equal(await resolved(image.imageId), `sha256:${hash("sha256", "redis")}`);
    assert.deepEqual(inputsOf(seen, IMAGE, "redis"), {
      name: "redis:7@sha256:abc",
      keepLocally: true,
    });
  });

  it("ServiceImage builds from a folder, with a tag and trigger that hash the content and base image", async () => {
    const context = fileURLToPath(new URL("../../../images/web", import.meta.url));
    const build = (base: string) =>
      new ServiceImage(base, { source: { repository: "dockernet/web", context, base } });
    await Promise.all([build("one"), build("two")].map(({ imageId }) => resolved(imageId)));
    const one = inputsOf(seen, IMAGE, "one");
    const two = inputsOf(seen, IMAGE, "two");
    const hash = (one.triggers as { context: string }).context;
    assert.deepEqual(one, {
      name: `dockernet/web:${hash}`,
      build: { context, buildArgs: { BASE: "one" }, provenance: "false" },
      triggers: { context: hash },
      keepLocally: true,
    });
    assert.notDeepEqual(one.triggers, two.triggers);
  });

  const nginx = {
    containerName: "web",
    hostname: "nginx",
    image: "sha256:1",
    network: "lab-net",
    healthcheck: "true",
    labels: LABELS,
  };

  it("Container declares one hardened container with the given health check", async () => {
    const service = new Container("web", {
      ...nginx,
      capabilities: ["CHOWN"],
      environment: { B: "2", A: "1" },
    });
    const outputs = [service.containerId, service.containerName, service.hostname, service.address];
    assert.deepEqual(await Promise.all(outputs.map(resolved)), [
      "web-id",
      "web",
      "nginx",
      "172.30.0.2",
    ]);
    assert.deepEqual(inputsOf(seen, CONTAINER, "web"), {
      name: "web",
      hostname: "nginx",
      image: "sha256:1",
      envs: ["A=1", "B=2"],
      networkMode: "bridge",
      networksAdvanced: [{ name: "lab-net", aliases: ["nginx"] }],
      capabilities: { drops: ["ALL"], adds: ["CAP_CHOWN"] },
      securityOpts: ["no-new-privileges"],
      restart: "unless-stopped",
      init: true,
      destroyGraceSeconds: 10,
      removeVolumes: false,
      healthcheck: healthProbe("true", 30),
      labels: [{ label: "dockernet.stack", value: "practice" }],
    });
  });

  it("Container sets a static address on a user-defined network, but not on the network none", async () => {
    const fixed = new Container("fixed", { ...nginx, address: "172.30.5.9" });
    const bare = new Container("bare", { ...nginx, network: "none", address: "172.30.5.9" });
    await Promise.all([fixed, bare].map(({ containerName }) => resolved(containerName)));
    const advanced = [{ name: "lab-net", aliases: ["nginx"], ipv4Address: "172.30.5.9" }];
    assert.deepEqual(inputsOf(seen, CONTAINER, "fixed").networksAdvanced, advanced);
    assert.equal(inputsOf(seen, CONTAINER, "bare").networksAdvanced, undefined);
  });

  it("Container publishes on the loopback address by default", async () => {
    const local = new Container("local", { ...nginx, publish: { port: 8080, containerPort: 80 } });
    const open = new Container("open", {
      ...nginx,
      publish: { port: 8080, containerPort: 80, address: "0.0.0.0" },
    });
    await Promise.all([local, open].map(({ containerName }) => resolved(containerName)));
    const port = { internal: 80, external: 8080, protocol: "tcp" };
    assert.deepEqual(inputsOf(seen, CONTAINER, "local").ports, [{ ...port, ip: "127.0.0.1" }]);
    assert.deepEqual(inputsOf(seen, CONTAINER, "open").ports, [{ ...port, ip: "0.0.0.0" }]);
  });

  it("Container without a health check keeps the image's check, unless imageHealthcheck is false", async () => {
    const { healthcheck: _, ...plain } = nginx;
    await Promise.all(
      [
        new Container("plain", plain),
        new Container("off", { ...plain, imageHealthcheck: false }),
      ].map(({ containerId }) => resolved(containerId)),
    );
    assert.equal(inputsOf(seen, CONTAINER, "plain").healthcheck, undefined);
    assert.deepEqual(inputsOf(seen, CONTAINER, "off").healthcheck, { tests: ["NONE"] });
  });

  it("Container publishes port ranges, and both TCP and UDP ports", async () => {
    const ports = [
      { port: 8001, containerPort: 81, lastPort: 8002 },
      { port: 5300, containerPort: 53, protocol: "udp" },
    ] as const;
    await resolved(
      new Container("it", { ...nginx, publish: { port: 8080, containerPort: 80 }, ports })
        .containerId,
    );
    const published = inputsOf(seen, CONTAINER, "it").ports as {
      internal: number;
      external: number;
      protocol: string;
    }[];
    assert.deepEqual(
      published.map(({ internal, external, protocol }) => `${external}:${internal}/${protocol}`),
      ["5300:53/udp", "8080:80/tcp", "8001:81/tcp", "8002:82/tcp"],
    );
  });

  it("Container mounts volumes, host folders and tmpfs, and has its alias on every network", async () => {
    const mounts = [
      { type: "bind", source: "/etc/app", target: "/app", readOnly: true },
      { type: "tmpfs", target: "/run" },
    ] as const;
    const networks = [{ name: "back", address: "172.30.6.9" }];
    await resolved(
      new Container("it", { ...nginx, volume: { name: "data", path: "/data" }, mounts, networks })
        .containerId,
    );
    const { volumes, tmpfs, networksAdvanced } = inputsOf(seen, CONTAINER, "it");
    assert.deepEqual(volumes, [
      { volumeName: "data", containerPath: "/data" },
      { hostPath: "/etc/app", containerPath: "/app", readOnly: true },
    ]);
    assert.deepEqual(tmpfs, { "/run": "" });
    assert.deepEqual(networksAdvanced, [
      { name: "lab-net", aliases: ["nginx"] },
      { name: "back", aliases: ["nginx"], ipv4Address: "172.30.6.9" },
    ]);
  });

  it("Container drops and adds the listed capabilities, with or without the CAP_ prefix", async () => {
    const drop = (dropCapabilities: string[], capabilities: string[] = []) =>
      new Container(`drop-${dropCapabilities.length}`, { ...nginx, dropCapabilities, capabilities })
        .containerId;
    await Promise.all([drop([]), drop(["NET_RAW"], ["CAP_SYS_TIME"])].map(resolved));
    assert.equal(inputsOf(seen, CONTAINER, "drop-0").capabilities, undefined);
    const { capabilities } = inputsOf(seen, CONTAINER, "drop-1");
    assert.deepEqual(capabilities, { drops: ["CAP_NET_RAW"], adds: ["CAP_SYS_TIME"] });
  });

  it("HitCounter publishes only the web container's port, and stores Redis's data on a volume", async () => {
    const counter = new HitCounter("hits", {
      network: "lab-net",
      images: { redis: "sha256:r", web: "sha256:w" },
      names: { redis: "redis", web: "flask-redis", volume: "redis-hits" },
      publish: { port: 5000 },
      labels: LABELS,
    });
    assert.deepEqual(
      await Promise.all(
        [counter.redis, counter.web].map(({ containerName }) => resolved(containerName)),
      ),
      ["redis", "flask-redis"],
    );
    const redis = inputsOf(seen, CONTAINER, "hits-redis");
    const web = inputsOf(seen, CONTAINER, "hits");
    assert.equal(redis.ports, undefined);
    assert.deepEqual(redis.volumes, [{ volumeName: "redis-hits", containerPath: "/data" }]);
    assert.deepEqual(web.ports, [
      { internal: 5000, external: 5000, ip: "127.0.0.1", protocol: "tcp" },
    ]);
    assert.deepEqual(web.envs, ["REDIS_HOST=redis"]);
    assert.deepEqual(inputsOf(seen, "docker:index/volume:Volume", "hits-hits").name, "redis-hits");
  });

  const script = new URL("../../../components/network/scripts/namespace.sh", import.meta.url);

  it("HostScript sends the variables and the script on stdin, not on the command line", async () => {
    const variables = { B: "it's", A: pulumi.output("$(1)") };
    const made = new HostScript("thing", {
      host: LOCAL,
      script,
      variables,
      identity: ["A"],
      timeoutSec: 9,
    });
    await resolved(made.stdout);
    const { stdin, interpreter: _, ...rest } = inputsOf(seen, COMMAND, "thing");
    assert.match(
      String(stdin),
      /^A='\$\(1\)'\nB='it'\\''s'\nSTEP='\w{16}'\n\S.*^up\(\) \{.*^dockernet_main "\$@"$/ms,
    );
    assert.deepEqual(rest, {
      create: "timeout -k 30 9 sh -s -- up",
      update: "timeout -k 30 9 sh -s -- update",
      delete: "timeout -k 30 9 sh -s -- down",
      triggers: ["$(1)"],
      addPreviousOutputInEnv: false,
      logging: "stderr",
    });
  });

  it("HostScript derives a unique STEP id, usable as a file name, from any resource name", async () => {
    const names = ["team/web", "team-web", "team web", `long-${"n".repeat(300)}`];
    const steps = names.map(async (name) => {
      await resolved(new HostScript(name, { host: LOCAL, script }).stdout);
      return (
        /^STEP='(\w{1,64})'$/m.exec(String(inputsOf(seen, COMMAND, name).stdin))?.[1] ??
        assert.fail(name)
      );
    });
    assert.equal(new Set(await Promise.all(steps)).size, names.length);
  });

  it("HostScript over SSH pins the host key, and is replaced when the host's address changes", async () => {
    const connection = {
      host: "10.0.0.1",
      privateKey: pulumi.secret("key"),
      hostKey: "ssh-ed25519 AAAA",
    };
    const made = new HostScript("far", {
      host: { kind: "ssh", connection },
      script,
      variables: {},
    });
    await resolved(made.stdout);
    const inputs = inputsOf(seen, "command:remote:Command", "far");
    assert.deepEqual(inputs.triggers, ["10.0.0.1"]);
    assert.match(JSON.stringify(inputs.connection), /ssh-ed25519 AAAA/);
  });

  it("NetworkNamespace and VethPair each run one script, with their names as replacement triggers", async () => {
    const namespace = new NetworkNamespace("test1", {
      host: LOCAL,
      namespace: "test1",
      owner: "dockernet/practice",
    });
    const ends = [
      { namespace: namespace.namespace, interface: "veth-test1", address: "192.168.1.1/24" },
      { namespace: "test2", interface: "veth-test2", address: "192.168.1.2/24" },
    ] as const;
    const pair = new VethPair("veth-test", { host: LOCAL, ends });
    assert.deepEqual(await resolved(pair.addresses), ["192.168.1.1", "192.168.1.2"]);
    assert.deepEqual(inputsOf(seen, COMMAND, "test1").triggers, ["test1", "dockernet/practice"]);
    assert.deepEqual(inputsOf(seen, COMMAND, "veth-test").triggers, [
      "test1",
      "veth-test1",
      "test2",
      "veth-test2",
    ]);
    assert.match(
      String(inputsOf(seen, COMMAND, "veth-test").stdin),
      /^NETWORK='192\.168\.1\.0\/24'$/m,
    );
  });

  it("VethPair passes the given MTU to its script, and 1500 by default", async () => {
    const ends = [
      { namespace: "test1", interface: "veth-test1", address: "192.168.1.1/24" },
      { namespace: "test2", interface: "veth-test2", address: "192.168.1.2/24" },
    ] as const;
    const pairs = [
      new VethPair("usual", { host: LOCAL, ends }),
      new VethPair("small", { host: LOCAL, ends, mtu: 1400 }),
    ];
    await Promise.all(pairs.map(({ addresses }) => resolved(addresses)));
    assert.match(String(inputsOf(seen, COMMAND, "usual").stdin), /^MTU='1500'$/m);
    assert.match(String(inputsOf(seen, COMMAND, "small").stdin), /^MTU='1400'$/m);
  });

  it("EndpointRelease declares a script that disconnects endpoints and runs on delete", async () => {
    const network = pulumi.output("lab-net");
    new EndpointRelease("release", { host: LOCAL, network, label: "lab=1", containers: [] });
    await settled(seen);
    const { stdin, delete: down } = inputsOf(seen, "command:local:Command", "release");
    assert.match(
      String(stdin),
      /^LABEL='lab=1'\nNETWORK='lab-net'\n[\s\S]*docker network disconnect --force/,
    );
    assert.equal(down, "timeout -k 30 300 sh -s -- down");
  });
});
