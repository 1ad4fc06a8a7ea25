import { ownerOf, stackLabels } from "../../../components/lib/util/identity.ts";
import { hostId } from "../../../components/lib/util/nodeId.ts";
import { type Container, ownContainers } from "../../hosts/containers.ts";
import { clusterStore, engineVersion, lacksEngine } from "../../hosts/engineInfo.ts";
import { etcdMember, storeKeys } from "../../hosts/etcd.ts";
import type { Interface } from "../../hosts/interfaces.ts";
import { labelFilters, labelled } from "../../hosts/labels.ts";
import {
  expectedMachines,
  type HostMachine,
  machineNames,
  readMachines,
} from "../../hosts/machines.ts";
import { needsRoot } from "../../hosts/netnsExec.ts";
import type { Network } from "../../hosts/networks.ts";
import { observe } from "../../hosts/observe.ts";
import type { OverlayFacts } from "../../hosts/overlayFacts.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { HostSession, ObservedHost } from "../../hosts/session.ts";
import { swarmRole } from "../../hosts/swarm.ts";
import { identityOf } from "../declared/ours.ts";
import { isWhollyOnHosts, type Outputs } from "../declared/outputs.ts";
import { isListed, markedNamespaces, presenceOf, unexpectedOn } from "../findings/presence.ts";
import { type UndeclaredAttachment, undeclaredOn } from "../findings/undeclared.ts";

export interface NamedObject {
  readonly kind: string;
  readonly name: string;
}

/** One host of an environment, and the objects of the environment on it. */
export interface InspectedHost {
  readonly host: string;
  readonly address: string;
  /** Whether it could be inspected; if not, only its name and address are known. */
  readonly seen: boolean;
  /** Version of its engine, or why nothing is known of it. */
  readonly engine: string;
  /** The engine's cluster store, or its role in a swarm; empty without either. */
  readonly store: string;
  /**
   * Its member of the etcd cluster; undefined where none answers. `healthy`: it has a quorum behind
   * it.
   */
  readonly member:
    | { readonly name: string; readonly role: string; readonly healthy: boolean }
    | undefined;
  /** With the number of their containers. */
  readonly networks: readonly (Network & {
    readonly count: number;
    readonly overlay?: OverlayFacts;
  })[];
  readonly containers: readonly Omit<Container, "details">[];
  /** Network namespaces that have a name; their interfaces need root. */
  readonly namespaces: readonly {
    readonly name: string;
    readonly interfaces: readonly Omit<Interface, "link">[];
  }[];
  readonly volumes: readonly string[];
  /** The virtual machines of the environment, which this host runs. */
  readonly machines: readonly HostMachine[];
  readonly keys: readonly { readonly key: string; readonly meaning: string }[];
  /** In the state, but missing or stopped on the host. */
  readonly missing: readonly NamedObject[];
  /** Marked as the environment's, but not in the state. */
  readonly unexpected: readonly NamedObject[];
  /**
   * Other people's containers on the environment's networks, and links of its containers that the
   * state does not have.
   */
  readonly undeclared: readonly UndeclaredAttachment[];
}

const NOTHING = {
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

/** An unreachable host gives `seen: false`, not an error. */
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
  if (on === undefined && isWhollyOnHosts(outputs))
    return { ...known, seen: true, engine: "not used", ...NOTHING };
  try {
    return { ...known, seen: true, ...(await objectsOn(environment, outputs, host)) };
  } catch (error) {
    if (!(error instanceof ProbeError)) throw error;
    return { ...known, seen: false, engine: error.message, ...NOTHING };
  }
}

async function objectsOn(environment: string, { topology }: Outputs, host: ObservedHost) {
  const { on, session } = host;
  const identity = identityOf(environment);
  const labels = stackLabels(identity);
  // What labs have in common, such as docker0, is there with any engine.
  const expected = topology.nodes.filter(
    ({ lab, in: inside }) => lab !== undefined && inside === hostId(on),
  );
  if (await lacksEngine(session)) return withoutEngine(environment, host, expected);
  const [containers, all] = await Promise.all([session.containers(), session.networks()]);
  const [engine, store, role, volumes, namespaces, member, machines] = await Promise.all([
    engineVersion(session),
    clusterStore(session),
    swarmRole(session),
    volumesOf(session, labels),
    namespacesOf(environment, host, expected),
    on === undefined ? undefined : etcdMember(session),
    on === undefined ? machinesOf(session, ownerOf(identity), machineNames(topology)) : [],
  ]);
  // A member that does not answer is reported as missing.
  const keys = member ? await storeKeys(session) : [];
  const own = ownContainers(containers, labels).map(({ details: _, ...container }) => container);
  const networks = await Promise.all(
    labelled(all, labels).map(async (network) => {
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
  const unexpected = await unexpectedOn(environment, topology, host);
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
    undeclared: await undeclaredOn(environment, topology, host),
  };
}

async function withoutEngine(
  environment: string,
  host: ObservedHost,
  expected: readonly NamedObject[],
) {
  const [member, namespaces] = await Promise.all([
    etcdMember(host.session),
    namespacesOf(environment, host, expected),
  ]);
  const isThere = ({ kind, name }: NamedObject) =>
    kind === "member"
      ? member?.name === name
      : kind === "namespace" && namespaces.some((each) => each.name === name);
  const missing = expected.filter(
    (each) => (isListed(each.kind) || each.kind === "member") && !isThere(each),
  );
  return { ...NOTHING, engine: "none", member, namespaces, missing };
}

/** The namespaces that the state has, and those with the environment's mark. */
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
  const shown = async (name: string) => ({
    name,
    interfaces: (needsRoot(host.session) ? [] : await inside(name)).map(
      ({ link: _, ...rest }) => rest,
    ),
  });
  return Promise.all((await namespaces()).filter((name) => wanted.includes(name)).map(shown));
}

/** The virtual machines that the state has; empty without root. */
async function machinesOf(
  session: HostSession,
  owner: string,
  names: ReadonlyMap<string, string>,
): Promise<HostMachine[]> {
  return names.size === 0
    ? []
    : (expectedMachines(names, owner, await readMachines(session)) ?? []);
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
