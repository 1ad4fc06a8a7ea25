import { join, relative } from "node:path";
import type { Identity } from "../../../components/lib/util/identity.ts";
import {
  CABLE_ENDS,
  hostInterfaces,
  namespaceNames,
  userKeyFile,
  vmInterface,
  vmName,
} from "../../../stacks/environment/unlabelled.ts";
import { MOST_HOSTS } from "../../../stacks/settings/fields.ts";
import { nodeNames } from "../../../stacks/settings/practiceNodes.ts";
import { PROJECT } from "../../../toolchain/environment.ts";

/** A kind of object that cannot have labels, and has an owner mark instead. */
interface MarkedKind {
  /** The script whose `down` removes one, and whose `owned` prints those on a host. */
  readonly script: URL;
  /** Whether an environment can have one of that name. */
  readonly isNamed: (name: string, identity: Identity) => boolean;
  /**
   * The component that makes it, and the names that identify its script within the component; no
   * names if there is one per host.
   */
  readonly madeBy: (name: string) => readonly [component: string, ...names: string[]];
  /** Where its mark is, in words. */
  readonly mark: string;
}

const component = (path: string) => new URL(`../../../components/${path}`, import.meta.url);
const NODES = nodeNames(MOST_HOSTS);
const OWNERS_LINE = "its owner's line";
const isEngine = (name: string) => name === "docker.service";

const kinds = <K extends string>(all: Readonly<Record<K, MarkedKind | undefined>>) => all;

/**
 * What can be left behind, in the order of its removal: what uses something goes before it.
 * Undefined for Docker objects, which have labels.
 */
export const KINDS = kinds({
  container: undefined,
  "swarm node": {
    script: component("swarm-cluster/node.sh"),
    isNamed: isEngine,
    madeBy: () => ["SwarmCluster"],
    mark: OWNERS_LINE,
  },
  "virtual machine": {
    script: component("practice-vm/vm.sh"),
    isNamed: (name, identity) => NODES.some((node) => name === vmName(identity, node)),
    madeBy: (name) => ["PracticeVm", name],
    mark: OWNERS_LINE,
  },
  network: undefined,
  volume: undefined,
  interface: {
    script: new URL("interface.sh", import.meta.url),
    isNamed: (name, identity) =>
      [
        ...CABLE_ENDS,
        ...hostInterfaces(identity),
        ...NODES.map((_, index) => vmInterface(identity, index)),
      ].includes(name),
    madeBy: (name) => {
      if (CABLE_ENDS.includes(name)) return ["VethPair"];
      return name.startsWith("vm-node") ? ["PracticeVm", name] : ["OutsideHost"];
    },
    mark: "its alias",
  },
  namespace: {
    script: component("network-namespace/namespace.sh"),
    isNamed: (name, identity) => namespaceNames(identity).includes(name),
    madeBy: (name) => ["NetworkNamespace", name],
    mark: "the alias of its loopback",
  },
  "cluster store": {
    script: component("cluster-store-engine/engine.sh"),
    isNamed: isEngine,
    madeBy: () => ["ClusterStoreEngine"],
    mark: OWNERS_LINE,
  },
  "etcd member": {
    script: component("etcd-cluster/member.sh"),
    isNamed: (name) => /^[A-Za-z0-9][A-Za-z0-9-]{0,62}$/.test(name),
    madeBy: (name) => ["EtcdMember", name],
    mark: OWNERS_LINE,
  },
  engine: {
    script: component("docker-engine/engine.sh"),
    isNamed: isEngine,
    madeBy: () => ["DockerEngine"],
    mark: "its owner's file",
  },
  "key file": {
    script: component("ssh-key/file.sh"),
    isNamed: (name, identity) => name === join(PROJECT, userKeyFile(identity)),
    madeBy: (name) => ["SshKey", relative(PROJECT, name), name],
    mark: "this checkout's own folder of keys",
  },
});
export type SweptKind = keyof typeof KINDS;
export const SWEPT_KINDS = Object.keys(KINDS) as SweptKind[];
