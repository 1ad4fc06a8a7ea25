import { join, relative } from "node:path";
import type { Identity } from "../../../components/internal/index.ts";
import {
  hostInterfaces,
  namespaceNames,
  userKeyFile,
  VETH_END_NAMES,
  vmInterface,
  vmName,
} from "../../../stacks/environment/unlabelled.ts";
import { nodeNames } from "../../../stacks/settings/practiceNodes.ts";
import { MAX_HOSTS } from "../../../stacks/values/fields.ts";
import { PROJECT } from "../../../toolchain/environment.ts";

/** A kind of object that cannot have Docker labels, and carries an owner mark instead. */
interface MarkedKind {
  /**
   * The shell script that lists a host's objects of this kind (called with `owned`) and removes one
   * object (called with `down`).
   */
  readonly script: URL;
  /** True if the environment could have created an object of this kind with the given name. */
  readonly isNamed: (name: string, identity: Identity) => boolean;
  /**
   * Returns what to look for in the Pulumi state to find the named object: the type of the
   * component that creates the object, then the names that the `triggers` input of the component's
   * command must contain. No names follow if a host has at most one object of this kind. Without
   * a component, any resource of the state stands for the object.
   */
  readonly madeBy: (name: string) => readonly [component?: string, ...names: string[]];
  /**
   * A phrase for messages that says where the object stores its owner mark, which names the
   * environment that created the object.
   */
  readonly mark: string;
}

const component = (path: string) => new URL(`../../../components/${path}`, import.meta.url);
const NODES = nodeNames(MAX_HOSTS);
const OWNERS_LINE = "its owner's line";
const isEngine = (name: string) => name === "docker.service";

const kinds = <K extends string>(all: Readonly<Record<K, MarkedKind | undefined>>) => all;

/**
 * The kinds of object that an environment can leave behind, in the order of removal: an object is
 * removed before the objects that it uses. The value is undefined for Docker objects, which have
 * labels instead of an owner mark.
 */
export const ORPHAN_KINDS = kinds({
  container: undefined,
  "swarm node": {
    script: component("swarm/cluster/node.sh"),
    isNamed: isEngine,
    madeBy: () => ["SwarmCluster"],
    mark: "its list of stacks",
  },
  "virtual machine": {
    script: component("practice/vm/vm.sh"),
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
        ...VETH_END_NAMES,
        ...hostInterfaces(identity),
        ...NODES.map((_, index) => vmInterface(identity, index)),
      ].includes(name),
    madeBy: (name) => {
      if (VETH_END_NAMES.includes(name)) return ["VethPair"];
      return name.startsWith("vm-node") ? ["PracticeVm", name] : ["OutsideHost"];
    },
    mark: "its alias",
  },
  namespace: {
    script: component("network/scripts/namespace.sh"),
    isNamed: (name, identity) => namespaceNames(identity).includes(name),
    madeBy: (name) => ["NetworkNamespace", name],
    mark: "the alias of its loopback",
  },
  "cluster store": {
    script: component("overlay/engine/engine.sh"),
    isNamed: isEngine,
    madeBy: () => ["ClusterStoreEngine"],
    mark: OWNERS_LINE,
  },
  "port guard": {
    script: component("host/guard/guard.sh"),
    isNamed: (name) => /^[0-9a-f]{10}$/.test(name),
    madeBy: (name) => ["PortGuard", name],
    mark: OWNERS_LINE,
  },
  "etcd member": {
    script: component("etcd/scripts/member.sh"),
    isNamed: (name) => /^[A-Za-z0-9][A-Za-z0-9-]{0,62}$/.test(name),
    madeBy: (name) => ["EtcdMember", name],
    mark: OWNERS_LINE,
  },
  engine: {
    script: component("host/docker/engine.sh"),
    isNamed: isEngine,
    madeBy: () => ["DockerEngine"],
    mark: "its owner's file",
  },
  receipts: {
    script: new URL("receipts.sh", import.meta.url),
    isNamed: (name) => ["/run", "/run/lock", "/tmp"].includes(name),
    madeBy: () => [],
    mark: OWNERS_LINE,
  },
  "key file": {
    script: component("host/key/file.sh"),
    isNamed: (name, identity) => name === join(PROJECT, userKeyFile(identity)),
    madeBy: (name) => ["SshKey", relative(PROJECT, name), name],
    mark: "this checkout's own folder of keys",
  },
});
export type SweptKind = keyof typeof ORPHAN_KINDS;
export const SWEPT_KINDS = Object.keys(ORPHAN_KINDS) as SweptKind[];
