import { hostId, ownerOf, stackLabels } from "../../../components/internal/index.ts";
import { type Container, containersWithLabels } from "../../hosts/containers.ts";
import { clusterStore, engineVersion, lacksEngine } from "../../hosts/engineInfo.ts";
import { etcdMember, type NamedMember, storeKeys } from "../../hosts/etcd.ts";
import type { Interface } from "../../hosts/interfaces.ts";
import { filterByLabels, labelFilters } from "../../hosts/labels.ts";
import { type HostMachine, machineNames, machinesOf } from "../../hosts/machines.ts";
import { needsRoot } from "../../hosts/netnsExec.ts";
import type { Network } from "../../hosts/networks.ts";
import { observe } from "../../hosts/observe.ts";
import type { OverlayFacts } from "../../hosts/overlayFacts.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { HostSession, ObservedHost } from "../../hosts/session.ts";
import { swarmRole } from "../../hosts/swarm.ts";
import { identityOf } from "../declared/ours.ts";
import { memberNodeOf, type Outputs, usesOnlyRemoteHosts } from "../declared/outputs.ts";
import {
  isListed,
  markedNamespaces,
  presenceOf,
  unexpectedObjectsOn,
} from "../findings/presence.ts";
import { type UndeclaredAttachment, undeclaredAttachmentsOn } from "../findings/undeclared.ts";

export interface NamedObject {
  readonly kind: string;
  readonly name: string;
}

/** The result of `lab inspect` for one host: the environment's objects on that host. */
export interface InspectedHost {
  readonly host: string;
  readonly address: string;
  /** True if the host could be inspected. If false, only the host's name and address are known. */
  readonly seen: boolean;
  /** The version of the host's Docker engine, or the reason why the version is unknown. */
  readonly engine: string;
  /**
   * The engine's cluster store URL, or else the engine's swarm role. Empty if the engine has
   * neither.
   */
  readonly store: string;
  /**
   * The etcd member on the host, or undefined if no member responds. `healthy` is true if the
   * member has a quorum, and undefined if the host cannot tell.
   */
  readonly member:
    | { readonly name: string; readonly role: string; readonly healthy: boolean | undefined }
    | undefined;
  /** The environment's networks on the host. `count` is the number of connected containers. */
  readonly networks: readonly (Network & {
    readonly count: number;
    readonly overlay?: OverlayFacts;
  })[];
  readonly containers: readonly Omit<Container, "details">[];
  /** The environment's named network namespaces on the host. `interfaces` is empty without root. */
  readonly namespaces: readonly {
    readonly name: string;
    readonly interfaces: readonly Omit<Interface, "link">[];
  }[];
  readonly volumes: readonly string[];
  /** The environment's virtual machines that run on the host. */
  readonly machines: readonly HostMachine[];
  readonly keys: readonly { readonly key: string; readonly meaning: string }[];
  /**
   * Objects that are recorded in the Pulumi state but missing on the host, and VMs that are not
   * running properly.
   */
  readonly missing: readonly NamedObject[];
  /** Objects that have the environment's owner mark but are not recorded in the Pulumi state. */
  readonly unexpected: readonly NamedObject[];
  /**
   * Network connections that are not recorded in the Pulumi state: foreign containers on the
   * environment's networks, and extra networks of the environment's containers.
   */
  readonly undeclared: readonly UndeclaredAttachment[];
}

const NO_OBJECTS = {
  store: "",
  member: undefined,
  networks: [],
  containers: [],
  namespaces: [],
  volumes: [],
  machines: [],
  keys: [],
  missing: [],
  unexpected: [],
  undeclared: [],
};

/**
 * Lists an environment's objects on one host. Returns `seen: false` instead of throwing if the host
 * is unreachable.
 */
export async function inspectHost(
  environment: string,
  outputs: Outputs,
  host: ObservedHost,
): Promise<InspectedHost> {
  const { name, on } = host;
  const known = {
    host: name,
    address: on === undefined ? "-" : (outputs.hosts[on]?.address ?? "-"),
  };
  if (on === undefined && usesOnlyRemoteHosts(outputs))
    return { ...known, seen: true, engine: "not used", ...NO_OBJECTS };
  try {
    return { ...known, seen: true, ...(await objectsOn(environment, outputs, host)) };
  } catch (error) {
    if (!(error instanceof ProbeError)) throw error;
    return { ...known, seen: false, engine: error.message, ...NO_OBJECTS };
  }
}

async function objectsOn(environment: string, { topology }: Outputs, host: ObservedHost) {
  const { on, session } = host;
  const identity = identityOf(environment);
  const labels = stackLabels(identity);
  // Skip topology nodes that belong to no particular lab, such as docker0: every engine has them.
  const expected = topology.nodes.filter(
    ({ lab, in: inside }) => lab !== undefined && inside === hostId(on),
  );
  const memberNode = memberNodeOf(topology, on);
  const declaredMember = memberNode && { name: memberNode.name, session };
  if (await lacksEngine(session)) return withoutEngine(environment, host, expected, declaredMember);
  const [containers, allNetworks] = await Promise.all([session.containers(), session.networks()]);
  const [engine, store, role, volumes, namespaces, member, machines] = await Promise.all([
    engineVersion(session),
    clusterStore(session),
    swarmRole(session),
    volumesOf(session, labels),
    namespacesOf(environment, host, expected),
    declaredMember && etcdMember(declaredMember),
    on === undefined ? machinesOf(session, ownerOf(identity), machineNames(topology)) : [],
  ]);
  // Do not read keys from an etcd member that does not respond. The member is reported as missing.
  const keys = declaredMember && member ? await storeKeys(declaredMember) : [];
  const own = containersWithLabels(containers, labels).map(
    ({ details: _, ...container }) => container,
  );
  const networks = await Promise.all(
    filterByLabels(allNetworks, labels).map(async (network) => {
      const count = [...containers.values()].filter(
        ({ addresses }) => network.name in addresses,
      ).length;
      const overlay =
        network.driver === "overlay" ? await observe(session).overlay(network) : undefined;
      return { ...network, count, ...(overlay && { overlay }) };
    }),
  );
  const isMissing = async ({ kind, name }: NamedObject) =>
    isListed(kind)
      ? (await presenceOf(host, kind, name)) === "missing"
      : kind === "member" && member?.name !== name;
  const missing = await Promise.all(
    expected.map(async (each) => ((await isMissing(each)) ? [each] : [])),
  );
  const unexpected = await unexpectedObjectsOn(environment, topology, host);
  const lost = machines.filter(({ state }) => state !== "running").map(({ name }) => name);
  return {
    engine: engine ?? "no answer",
    store: (store?.url ?? "no answer") || (role === undefined ? "" : `swarm, ${role}`),
    networks,
    containers: own,
    namespaces,
    volumes,
    machines,
    keys,
    member,
    missing: [...missing.flat(), ...lost.map((name) => ({ kind: "machine", name }))],
    unexpected: unexpected.map(({ kind, name }) => ({ kind, name })),
    undeclared: await undeclaredAttachmentsOn(environment, topology, host),
  };
}

async function withoutEngine(
  environment: string,
  host: ObservedHost,
  expected: readonly NamedObject[],
  declaredMember: NamedMember | undefined,
) {
  const [member, namespaces] = await Promise.all([
    declaredMember && etcdMember(declaredMember),
    namespacesOf(environment, host, expected),
  ]);
  const exists = ({ kind, name }: NamedObject) =>
    kind === "member"
      ? member?.name === name
      : kind === "namespace" && namespaces.some((each) => each.name === name);
  const missing = expected.filter(
    (each) => (isListed(each.kind) || each.kind === "member") && !exists(each),
  );
  return { ...NO_OBJECTS, engine: "none", member, namespaces, missing };
}

/**
 * Returns the host's network namespaces that are recorded in the Pulumi state or have the
 * environment's owner mark.
 */
async function namespacesOf(
  environment: string,
  host: ObservedHost,
  expected: readonly NamedObject[],
) {
  const { namespaces, inside } = observe(host.session);
  const wanted = [
    ...expected.map(({ name }) => name),
    ...(await markedNamespaces(environment, host)),
  ];
  const withInterfaces = async (name: string) => {
    const interfaces = needsRoot(host.session) ? [] : await inside(name);
    return { name, interfaces: interfaces.map(({ link: _, ...rest }) => rest) };
  };
  const names = (await namespaces()).filter((name) => wanted.includes(name));
  return Promise.all(names.map(withInterfaces));
}

async function volumesOf(
  session: HostSession,
  labels: Readonly<Record<string, string>>,
): Promise<string[]> {
  const listed = await session.runOrUndefined([
    "docker",
    "volume",
    "ls",
    "--format",
    "{{.Name}}",
    ...labelFilters(labels),
  ]);
  if (listed === undefined) throw new ProbeError("the engine did not list its volumes");
  return listed.split("\n").filter((name) => name !== "");
}
