// A user's program that creates its own VMs. project.ts copies this file next to the packed package.
import { readFileSync } from "node:fs";
import { local } from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import * as dockernet from "../../../components/index.ts";

/** The content of plan.json. */
export interface Plan {
  /** The name of the LAN, and the start of each VM's name. */
  readonly lan: string;
  /** The first three octets of the LAN. */
  readonly block: string;
  readonly capabilities: string[];
  /** A script that runs as root before sshd listens, as cloud-init would. */
  readonly userData: string;
  /** References that the VMs can pull. */
  readonly images: Record<"tiny" | "redis" | "web", string>;
  /** The id of an image on this machine. */
  readonly localImage: string;
  readonly vms: Record<string, PlannedVm>;
  /** The VMs that form an etcd cluster. */
  readonly members: readonly string[];
  readonly rotation?: string;
  readonly flags?: Record<string, string>;
  /** The VMs that form a swarm. The first is the manager. */
  readonly nodes: readonly string[];
  /** Replaces arguments of the Compose project on the swarm. */
  readonly shop?: Pick<dockernet.ComposeProjectArgs, "placement" | "expect" | "publishAddress">;
  /** Together, these parts have every other component that can use a host. */
  readonly parts?: readonly ("overlay" | "floating address" | "on swarm")[];
  /** True if the part "on swarm" has a service with the volume `rows` on the worker. */
  readonly hasServiceVolume?: boolean;
  readonly lacksResource?: boolean;
  readonly hasIdentity?: boolean;
  readonly continueFrom?: string;
  readonly bootSec?: number;
}

export interface PlannedVm {
  readonly image: string;
  /** The last octet of the VM's address. */
  readonly number: number;
  readonly isOldFirst: boolean;
  /** A new value replaces the VM. */
  readonly generation?: number;
  /** The id of the host's `resource`. By default, that resource is the VM's container. */
  readonly cloudId?: string;
  readonly failsToUpdate?: boolean;
  /** True if the VM gets its address in the cluster 30 s after sshd listens. */
  readonly isAddressLate?: boolean;
}

const plan: Plan = JSON.parse(readFileSync("plan.json", "utf8"));
const userKey = new dockernet.SshKey("user", { file: ".keys/id_ed25519" });

/** Stands for a resource that is no VM, such as a floating address or a generated password. */
const unrelated = new local.Command("unrelated", { create: "true" }, { deleteBeforeReplace: true });
const fed = <T>(value: pulumi.Input<T>) =>
  pulumi.all([value, unrelated.id]).apply(([known]) => known as T);

type CloudInputs = Record<"containerId" | "cloudId" | "address" | "failsToUpdate", unknown>;

/** Stands for a cloud's resource, which has any id, and is replaced with the VM's container. */
class CloudVm extends pulumi.dynamic.Resource {
  declare readonly address: pulumi.Output<string>;

  constructor(name: string, inputs: CloudInputs, deleteBeforeReplace: boolean) {
    const provider: pulumi.dynamic.ResourceProvider = {
      create: async (news) => ({ id: news.cloudId, outs: news }),
      diff: async (_, olds, news) => {
        const isReplaced = olds.containerId !== news.containerId;
        const changes = isReplaced || olds.failsToUpdate !== news.failsToUpdate;
        return { changes, replaces: isReplaced ? ["containerId"] : [] };
      },
      update: () => Promise.reject(new Error("the cloud has refused the update")),
      // Only the tests of a deleted VM refresh this resource.
      read: async () => ({ id: "" }),
    };
    super(provider, name, inputs, { deleteBeforeReplace });
  }
}

/**
 * A bare host has no `ip`, so the script calls the ioctls SIOCSIFADDR and SIOCSIFNETMASK. The longer
 * prefix makes the address the source of the packets to the other VMs.
 */
const addingLate = (
  address: string,
) => `systemd-run --on-active=30 --timer-property=AccuracySec=1 \\
  perl -e 'socket S, 2, 2, 0; while (($call, $value) = splice @ARGV, 0, 2) {
    ioctl S, hex $call, $r = pack "a16 S x2 C4 x16", "eth0:1", 2, split /[.]/, $value or die }' \\
  8916 ${address} 891c 255.255.255.128`;

function declareVm(name: string) {
  const planned = plan.vms[name] as PlannedVm;
  const { image, number, isOldFirst, generation = 0, cloudId, failsToUpdate = false } = planned;
  const lateAddress = planned.isAddressLate ? `${plan.block}.${number + 100}` : undefined;
  const userData = [plan.userData, lateAddress && addingLate(lateAddress), `# ${generation}`];
  const hostKey = new dockernet.SshKey(`${name}-host`);
  const vm = new docker.Container(
    `vm-${name}`,
    {
      name: `${plan.lan}-${name}-${number}`,
      hostname: name,
      image,
      networkMode: "bridge",
      networksAdvanced: [{ name: plan.lan, ipv4Address: `${plan.block}.${number}` }],
      capabilities: { adds: plan.capabilities },
      securityOpts: ["seccomp=unconfined", "apparmor=unconfined"],
      tmpfs: { "/run": "exec", "/run/lock": "", "/tmp": "exec" },
      volumes: [{ containerPath: "/var/lib/docker" }],
      tty: true,
      uploads: [
        { file: "/etc/ssh/authorized_keys", content: pulumi.interpolate`${userKey.publicKey}\n` },
        { file: "/etc/ssh/ssh_host_ed25519_key", content: hostKey.privateKey },
        { file: "/etc/user-data.sh", content: userData.join("\n") },
        {
          file: "/etc/systemd/system/ssh.service.d/late.conf",
          content: "[Service]\nExecStartPre=/bin/sh /etc/user-data.sh\n",
        },
      ],
    },
    { deleteBeforeReplace: isOldFirst },
  );
  const ownAddress = vm.networkDatas.apply(([first]) => first?.ipAddress ?? "");
  const inputs = { containerId: vm.id, cloudId, address: ownAddress, failsToUpdate };
  const inCloud = cloudId ? new CloudVm(`cloud-${name}`, inputs, isOldFirst) : undefined;
  const address = inCloud?.address ?? ownAddress;
  const host: dockernet.SshHost = {
    kind: "ssh",
    name,
    connection: {
      host: address,
      user: "admin",
      privateKey: userKey.privateKey,
      hostKey: hostKey.publicKey,
    },
    keyFile: userKey.file,
    sudo: true,
    bootSec: plan.bootSec,
    ...(!plan.lacksResource && { resource: inCloud ?? vm }),
    ...(plan.hasIdentity && { identity: name }),
  };
  return { name, address: lateAddress ?? address, host };
}

type Vm = ReturnType<typeof declareVm>;

function declareEtcd(vms: Vm[]) {
  const members = vms.map(({ name, address, host }) => ({
    memberName: name,
    address: fed(address),
    host,
  }));
  const etcd = new dockernet.EtcdCluster("etcd", {
    members,
    tokenPrefix: fed("etcd-cluster"),
    continueFrom: plan.continueFrom,
    rotation: plan.rotation,
    flags: plan.flags,
  });
  if (plan.parts?.includes("overlay")) declareOverlay(vms, etcd);
  if (plan.parts?.includes("floating address")) declareAtFloatingAddress(vms[0] as Vm, etcd);
}

function declareOverlay(vms: Vm[], etcd: dockernet.EtcdCluster) {
  const { clientUrls, token: clusterToken, caCertificate, clientCertificate, clientKey } = etcd;
  const credentials = { clusterToken, caCertificate, clientCertificate, clientKey };
  const engines = vms.map(({ name, address, host }) => {
    const dependsOn = new dockernet.DockerEngine(name, { host, clusterStore: true });
    const endpoint = clientUrls.apply((urls) => urls[name] ?? "");
    const peers = vms.map((vm) => vm.address);
    const args = { host, address, peers, endpoint, ...credentials };
    return {
      host,
      address,
      store: new dockernet.ClusterStoreEngine(name, args, { dependsOn }).store,
    };
  });
  const overlay = { networkName: "demo", subnet: fed("10.10.0.0/24"), engines, clusterToken };
  const { networkName: network } = new dockernet.OverlayNetwork("demo", overlay);
  for (const [index, { name, host }] of vms.entries()) {
    const { options } = new dockernet.RemoteEngine(name, { host });
    const copy = { image: plan.localImage, host };
    const { imageId: image } = new dockernet.ImageCopy(name, copy, { dependsOn: options.provider });
    const containerName = `on-${name}`;
    const address = `10.10.0.${250 + index}`;
    new dockernet.Container(
      containerName,
      { containerName, image, network, address, capabilities: ["NET_RAW"] },
      options,
    );
    // A preview of new certificates does not know the CA, and so shows this container as replaced.
    const client = { containerName: "etcd-client", image, network: "none" };
    const environment = { CA: caCertificate };
    new dockernet.Container(`client-of-${name}`, { ...client, environment }, options);
  }
}

/** Uses a VM as if somebody else had created that VM. */
function declareAtFloatingAddress(
  { host: { resource: _, ...host } }: Vm,
  dependsOn: pulumi.Resource,
) {
  const connection = { ...host.connection, host: fed(host.connection.host) };
  const script = new URL("file.sh", import.meta.url);
  const variables = { FILE: "/srv/data", TEXT: "kept", JOURNAL: "/srv/journal" };
  new dockernet.HostScript(
    "data",
    { host: { ...host, connection }, script, variables },
    { dependsOn },
  );
}

function declareSwarm(vms: Vm[]) {
  const engines = vms.map(({ name, host }) => new dockernet.DockerEngine(name, { host }));
  const nodes = vms.map(({ name, address, host }, index) => ({
    nodeName: name,
    address,
    host,
    role: index === 0 ? ("manager" as const) : ("worker" as const),
  }));
  const shape = { nodes, pools: ["10.61.0.0/16"], dataPort: fed(4789) };
  const swarm = new dockernet.SwarmCluster("swarm", shape, { dependsOn: engines });
  new dockernet.ComposeProject(
    "shop",
    {
      files: ["compose.yaml"],
      projectName: "shop",
      variables: { PASSWORD: pulumi.secret(fed("correct-horse")) },
      hosts: Object.fromEntries(vms.map(({ name, host }) => [name, host])),
      placement: { db1: "s1", db2: "s2" },
      expect: [
        { from: "db1", reaches: "db2:6379" },
        { from: "db2", reaches: "db1:6379" },
      ],
      ...plan.shop,
    },
    { dependsOn: swarm },
  );
  if (plan.parts?.includes("on swarm")) declareOnSwarm(vms as [Vm, Vm], swarm);
}

function declareOnSwarm([first, second]: [Vm, Vm], swarm: dockernet.SwarmCluster) {
  const { host } = second;
  const { clusterId } = swarm;
  const onManager = { manager: first.host, clusterId };
  const spanning = { networkName: fed("wide"), ...onManager, users: [{ host }] };
  const wide = new dockernet.SwarmNetwork("wide", spanning).networkName;
  const service = { serviceName: "idle", image: plan.images.tiny, networks: [wide], ...onManager };
  const { serviceName } = new dockernet.SwarmService("idle", service);
  if (plan.hasServiceVolume) {
    const volume = { name: "rows", path: "/data" };
    const onWorker = { replicas: 1, constraints: ["node.role==worker"] };
    new dockernet.SwarmService("store", { ...service, serviceName: "store", volume, ...onWorker });
  }

  const { options } = new dockernet.RemoteEngine("own", { host }, { dependsOn: swarm });
  const imageOf = (name: keyof Plan["images"]) =>
    new dockernet.ServiceImage(name, { source: { reference: plan.images[name] } }, options).imageId;
  const image = imageOf("tiny");
  const member = {
    containerName: "member",
    image,
    network: wide,
    environment: { SERVICE: serviceName },
  };
  new dockernet.Container("member", member, options);

  const bridge = { networkName: "hits", subnet: "172.30.6.0/24" };
  const { networkName: network } = new dockernet.BridgeNetwork("hits", bridge, options);
  const names = { redis: "hits-redis", web: "hits-web", volume: fed("hits") };
  const images = { redis: imageOf("redis"), web: imageOf("web") };
  new dockernet.HitCounter("hits", { network, images, names, publish: { port: 5000 } }, options);
  const plain = { containerName: "server", image, network: "bridge" };
  const server = new dockernet.Container("server", plain, options);
  const target = server.containerId;
  new dockernet.LinkedContainer("client", {
    host,
    containerName: "client",
    image,
    target,
    alias: "server",
  });
  new dockernet.EndpointRelease("release", {
    host,
    network,
    label: "none=none",
    containers: [server],
  });
  const lan = {
    networkName: "lan",
    parent: "eth0",
    subnet: "192.168.1.0/24",
    ipRange: "192.168.1.192/27",
  };
  new dockernet.MacvlanNetwork("lan", lan, options);

  const endIn = (namespace: string, address: string) => ({
    namespace: new dockernet.NetworkNamespace(namespace, { host, namespace }, { dependsOn: swarm })
      .namespace,
    interface: `veth-${namespace}`,
    address,
  });
  const ends = [endIn("a", "192.168.2.1/24"), endIn("b", "192.168.2.2/24")] as const;
  new dockernet.VethPair("cable", { host, ends });
}

const allVms = Object.keys(plan.vms).map(declareVm);
const vmsNamed = (names: readonly string[]) => allVms.filter(({ name }) => names.includes(name));
if (plan.members.length > 0) declareEtcd(vmsNamed(plan.members));
if (plan.nodes.length > 0) declareSwarm(vmsNamed(plan.nodes));
