import * as pulumi from "@pulumi/pulumi";
import type { SshHost } from "../../components/host-script/HostScript.ts";
import { withoutKey } from "../../components/host-script/sshOptions.ts";
import { hostAddress } from "../../components/lib/cidr.ts";
import { gated } from "../../components/lib/pulumi/gated.ts";
import { type Identity, ownerOf } from "../../components/lib/util/identity.ts";
import { PracticeNode } from "../../components/practice-node/PracticeNode.ts";
import { PracticeVm } from "../../components/practice-vm/PracticeVm.ts";
import { VmDisk } from "../../components/practice-vm/VmDisk.ts";
import { RemoteEngine } from "../../components/RemoteEngine.ts";
import { SshKey } from "../../components/ssh-key/SshKey.ts";
import type { LabName } from "../labs/index.ts";
import type { HostAccess } from "../settings/access.ts";
import type { OwnHost } from "../settings/hosts.ts";
import { nodeAddresses, nodeVolume } from "../settings/practiceNodes.ts";
import type { Config } from "../settings/resolved.ts";
import { practiceNodeParts } from "../topology/ofComponents.ts";
import { hostPart, type TopologyPart } from "../topology/parts.ts";
import { type ContainerHost, Lab, type Network } from "./lab.ts";
import type { LabDependencies, LabHost, Site } from "./labDependencies.ts";
import { userKeyFile, vmInterface, vmName } from "./unlabelled.ts";

/** All hosts of an environment, with their topology parts. */
export interface LabHosts {
  readonly hosts: readonly LabHost[];
  readonly parts: readonly TopologyPart[];
}

/** The configured hosts, or practice nodes if there are none. */
export const labHosts = (config: Config, dependencies: LabDependencies, here: Site): LabHosts =>
  config.hosts.length > 0 ? ownLabHosts(config.hosts) : practiceNodes(config, dependencies, here);

/**
 * A host that is gone keeps its scripts, which then do nothing and can be deleted without it. It
 * has no containers or checks.
 */
export const isAlive = ({ ssh }: LabHost): boolean => !ssh.gone;

/** How the lab command logs in to the hosts. */
export const accessToAll = (hosts: readonly LabHost[]): Record<string, pulumi.Output<HostAccess>> =>
  Object.fromEntries(hosts.map((host) => [host.name, accessTo(host)]));

const accessTo = ({ ssh: host }: LabHost): pulumi.Output<HostAccess> =>
  pulumi
    .all([
      host.connection.host,
      host.connection.port,
      host.connection.user,
      host.keyFile,
      host.connection.hostKey,
      host.jump && withoutKey(host.jump),
      host.slowness,
    ])
    .apply(([address, port = 22, user = "root", keyFile, hostKey, jump, slowness = 1]) => ({
      address,
      port,
      user,
      ...(keyFile !== undefined && { keyFile }),
      hostKey,
      ...(host.identity !== undefined && { identity: host.identity }),
      ...(jump && { jump }),
      sudo: host.sudo ?? false,
      ...(slowness !== 1 && { slowness }),
    }));

/**
 * The engine of a host. Connections wait for `ready`, because the engine is installed or restarts
 * before that.
 */
export function remoteEngine(
  { name, ssh }: LabHost,
  ready: pulumi.Input<unknown>,
  opts: pulumi.ComponentResourceOptions,
): RemoteEngine {
  const address = ssh.connection.host;
  const host = { ...ssh, connection: { ...ssh.connection, host: gated(address, ready) } };
  return new RemoteEngine(name, { host, address }, opts);
}

/** A host on which a lab across hosts runs an image, once its network is `ready`. */
export const containerHost = (
  lab: Lab,
  host: LabHost,
  image: pulumi.Input<string>,
  ready: pulumi.Input<unknown>,
): ContainerHost => ({
  on: host.name,
  image,
  options: remoteEngine(host, ready, { parent: lab }).options,
});

export const ownLabHost = ({
  name,
  number,
  address,
  ssh,
  hostKey,
  identity,
  privateKey,
  jump,
  sudo,
  slowness,
  gone,
}: OwnHost): LabHost => ({
  name,
  number,
  address,
  ssh: {
    kind: "ssh",
    name,
    connection: {
      host: ssh.address,
      port: ssh.port,
      user: ssh.user,
      ...(privateKey !== undefined && { privateKey }),
      hostKey,
    },
    ...(identity !== undefined && { identity }),
    ...(ssh.keyFile !== undefined && { keyFile: ssh.keyFile }),
    ...(jump && { jump }),
    sudo,
    slowness,
    gone,
  },
});

const ownLabHosts = (hosts: readonly OwnHost[]): LabHosts => ({
  hosts: hosts.map(ownLabHost),
  parts: hosts.map(({ name, address }) => hostPart(name, address)),
});

/** Practice nodes get their own LAN, because several labs may share them. */
function practiceNodes(
  { identity, nodes: { lab, subnet, count, kind, image, slowness } }: Config,
  dependencies: LabDependencies,
  here: Site,
): LabHosts {
  const nodes = new Lab("practice-nodes", lab, dependencies, here, "dockernet:index:PracticeNodes");
  const lan = nodes.network(lab, `${lab}-lan`, { subnet, gateway: hostAddress(subnet, 1) });
  const userKey = new SshKey("user-key", { file: userKeyFile(identity) }, { parent: nodes });
  const addresses = nodeAddresses({ subnet, count });
  const common = { identity, dependencies, nodes, lab, lan, userKey, addresses, image, slowness };
  const make = (kind === "vm" ? machines : containers)(common);

  const hosts = Object.entries(addresses).map(([name, address], index): LabHost => {
    const host = make({ name, address, index });
    return { name, number: index, address, ssh: { ...host, keyFile: userKey.file } };
  });
  return { hosts, parts: nodes.parts };
}

/** What practice nodes of an environment have in common. */
interface Common {
  readonly identity: Identity;
  readonly dependencies: LabDependencies;
  readonly nodes: Lab;
  /** The lab that they are for. */
  readonly lab: LabName;
  readonly lan: Network;
  readonly userKey: SshKey;
  /** Their addresses, by name. */
  readonly addresses: Readonly<Record<string, string>>;
  /** The image for container nodes. */
  readonly image: "node" | "node13";
  /** Factor for the time limits of container nodes. */
  readonly slowness: number;
}

/** One practice node. */
interface NodeSetting {
  readonly name: string;
  readonly address: string;
  readonly index: number;
}

/** Returns a function that creates one practice node. */
type Maker = (common: Common) => (place: NodeSetting) => SshHost;

const containers: Maker =
  ({ dependencies, nodes, lab, lan, userKey, image, slowness }) =>
  ({ name, address }) => {
    const container = nodes.named(name);
    const node = new PracticeNode(
      name,
      {
        containerName: container,
        hostname: name,
        image: dependencies.image(image),
        network: lan.networkName,
        address,
        volumeName: nodes.named(nodeVolume(name)),
        userKey,
        slowness,
        // A node keeps its image until it is replaced; changing this label forces that.
        labels: {
          ...nodes.labels,
          ...(lab === "swarm" && image === "node" && { "dockernet.debian": "12" }),
        },
      },
      // Switching labs also replaces the node's volume.
      { parent: nodes, dependsOn: dependencies.reservation, replacementTrigger: lab },
    );
    nodes.record(...practiceNodeParts(name, container, lan.name, address));
    return node.host;
  };

const machines: Maker = ({ identity, dependencies, nodes, lan, userKey, addresses }) => {
  const { folder, acceleration } = new VmDisk(
    "vm-disk",
    { image: dependencies.image("vm") },
    { parent: nodes },
  );
  return ({ name, address, index }) => {
    const { [name]: _, ...neighbours } = addresses;
    const vm = vmName(identity, name);
    const machine = new PracticeVm(
      name,
      {
        vmName: vm,
        hostname: name,
        disk: folder,
        acceleration,
        network: lan.networkName,
        tapName: vmInterface(identity, index),
        address,
        neighbours,
        userKey,
        owner: ownerOf(identity),
      },
      { parent: nodes },
    );
    nodes.record(hostPart(name, address, { machine: vm }));
    return machine.host;
  };
};
