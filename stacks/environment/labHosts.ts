import * as pulumi from "@pulumi/pulumi";
import { gated, PracticeVm, VmDisk } from "../../components/forLabs.ts";
import { PracticeNode, RemoteEngine, type SshHost, SshKey } from "../../components/index.ts";
import {
  hostAddress,
  type Identity,
  ownerOf,
  withoutPrivateKey,
} from "../../components/internal/index.ts";
import type { HostAccess } from "../settings/access.ts";
import type { OwnHost } from "../settings/hosts.ts";
import { nodeAddresses, nodeVolume, type PracticeNodes } from "../settings/practiceNodes.ts";
import type { Config } from "../settings/resolved.ts";
import { practiceNodeParts } from "../topology/ofComponents.ts";
import { hostPart, type TopologyPart } from "../topology/parts.ts";
import { type ContainerHost, Lab, type Network } from "./lab.ts";
import type { LabDependencies, LabHost, Site } from "./labDependencies.ts";
import { userKeyFile, vmInterface, vmName } from "./unlabelled.ts";

/** All hosts of an environment, and the topology parts that describe the hosts. */
export interface LabHosts {
  readonly hosts: readonly LabHost[];
  readonly parts: readonly TopologyPart[];
}

/** Returns the hosts from the settings, or creates practice nodes if the settings list no hosts. */
export const labHosts = (config: Config, dependencies: LabDependencies, here: Site): LabHosts =>
  config.hosts.length > 0 ? ownLabHosts(config.hosts) : practiceNodes(config, dependencies, here);

/**
 * True unless the host is marked `gone`. A gone host has no containers or checks. The host's script
 * resources stay declared but do nothing, so Pulumi can later delete them without contacting the
 * host.
 */
export const isAlive = ({ ssh }: LabHost): boolean => !ssh.gone;

/** Returns the SSH login that the `lab` command uses for each host, by host name. */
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
      host.jump && withoutPrivateKey(host.jump),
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
 * Declares the connection to a host's Docker engine. The connection waits for `ready`, because
 * until then the engine may still be installing or restarting.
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

/**
 * Returns the host name, image and Pulumi options that a multi-host lab needs to run a container on
 * a remote host. The container waits for `ready`, which resolves when the lab's network exists.
 */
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

/**
 * Creates the practice nodes and their LAN. The LAN is a separate network outside any lab's
 * component, because several labs may share the nodes.
 */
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
  const factory = kind === "vm" ? vmNodeFactory : containerNodeFactory;
  const createNode = factory(common);

  const hosts = Object.entries(addresses).map(([name, address], index): LabHost => {
    const host = createNode({ name, address, index });
    return { name, number: index, address, ssh: { ...host, keyFile: userKey.file } };
  });
  return { hosts, parts: nodes.parts };
}

interface PracticeNodeContext extends Pick<PracticeNodes, "lab" | "image" | "slowness"> {
  readonly identity: Identity;
  readonly dependencies: LabDependencies;
  readonly nodes: Lab;
  readonly lan: Network;
  readonly userKey: SshKey;
  /** The address of each practice node, by node name. */
  readonly addresses: Readonly<Record<string, string>>;
}

/** The values that differ from one practice node to the next. */
interface NodeSetting {
  readonly name: string;
  readonly address: string;
  readonly index: number;
}

type NodeFactory = (context: PracticeNodeContext) => (node: NodeSetting) => SshHost;

const containerNodeFactory: NodeFactory =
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
        // A practice node keeps its image until the node is replaced. The dockernet.debian label
        // forces a replacement when the setting swarm.debian changes.
        labels: {
          ...nodes.labels,
          ...(lab === "swarm" && image === "node" && { "dockernet.debian": "12" }),
        },
      },
      // Switching between the labs `overlay` and `swarm` must replace the practice node's container
      // and its volume, so the lab's name is the replacement trigger.
      { parent: nodes, dependsOn: dependencies.reservation, replacementTrigger: lab },
    );
    nodes.record(...practiceNodeParts(name, container, lan.name, address));
    return node.host;
  };

const vmNodeFactory: NodeFactory = ({ identity, dependencies, nodes, lan, userKey, addresses }) => {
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
