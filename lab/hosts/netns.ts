import { basename } from "node:path";
import { outsideQuotes, runOn, type Shell, sh } from "../../components/internal/index.ts";
import { type Container, nameInTopology, sharesContainerNetwork } from "./containers.ts";
import { factsOn } from "./facts.ts";
import { type Interface, interfacesOf, parseInterfaces } from "./interfaces.ts";
import { needsRoot, netnsExec, netnsExecOfContainer, netnsExecOfProcess } from "./netnsExec.ts";
import type { Network } from "./networks.ts";
import { ignoreProbeError, ProbeError } from "./probeError.ts";
import type { ObservedHost } from "./session.ts";

const SCRIPT = new URL("netns.sh", import.meta.url);

/**
 * A network namespace on a host, named after the host, container or overlay network that owns the
 * namespace.
 */
export interface Netns {
  readonly host: ObservedHost;
  /**
   * The kind of the namespace's owner. `network` is the namespace in which the engine keeps the
   * bridge and the VXLAN tunnel of an overlay network.
   */
  readonly kind: "host" | "container" | "namespace" | "network";
  readonly name: string;
  /** The inode number that identifies the namespace, or undefined if the user is not root. */
  readonly inode: string | undefined;
  /** The command prefix that runs a command inside the namespace. */
  readonly enter: readonly string[];
  /** The namespace's interfaces, or an empty list if the interfaces were not read. */
  readonly interfaces: readonly Interface[];
  /**
   * The containers in the namespace: first the owner, then the containers started with
   * `--network container:OWNER`.
   */
  readonly containers: readonly Container[];
}

export interface HostNamespaces {
  readonly root: Netns;
  /**
   * All network namespaces on the host. If the user is not root, the list has only the host's own
   * namespace.
   */
  readonly all: readonly Netns[];
  /**
   * The engine's Docker networks. Empty if the engine does not respond, in which case the
   * namespaces are still read from the kernel.
   */
  readonly networks: readonly Network[];
}

/**
 * Lists the network namespaces of a host. If `isBrief` is true, skips the interfaces of containers,
 * because reading them starts two processes per container.
 */
export async function readHostNamespaces(
  host: ObservedHost,
  isBrief: boolean,
): Promise<HostNamespaces> {
  const { session, name } = host;
  const [listed, known] = await Promise.all([
    ignoreProbeError(session.containers()),
    ignoreProbeError(session.networks()),
  ]);
  const networks = [...(known?.values() ?? [])];
  const running = [...(listed?.values() ?? [])].filter((each) => each.running);
  // If the local `docker` command uses an engine on another machine, the containers' PIDs do not
  // refer to processes on this host.
  const isEngineOnHost =
    !session.local || running.some((each) => netnsExecOfContainer(session, each));
  const hostOwner = { host, kind: "host", name, enter: [] } as const;
  if (needsRoot(session)) {
    const containers = running.filter(({ details }) => details.networkMode === "host");
    const interfaces = await interfacesOf(session);
    const root = { ...hostOwner, inode: undefined, containers, interfaces };
    return { root, all: [root], networks };
  }
  const pids = isEngineOnHost ? running.map(({ pid }) => pid) : [];
  const facts = await factsOn(session, {
    script: SCRIPT,
    variables: { BRIEF: isBrief ? "yes" : "" },
    call: `namespaces ${pids.join(" ")}`,
  });
  const processes = new Set(facts?.all("process"));
  const all = (facts?.all("netns") ?? []).map((line): Netns => {
    const [, inode = "", file = "", json = ""] = /^(\d+) (\S+) (.*)$/.exec(line) ?? [];
    const containers = running
      .filter(({ pid }) => processes.has(`${pid} ${inode}`))
      .sort((a, b) => Number(sharesContainerNetwork(a)) - Number(sharesContainerNetwork(b)));
    const owner = file.startsWith("/proc/self/")
      ? hostOwner
      : ownerOf(file, containers[0], networks);
    return { host, ...owner, inode, containers, interfaces: parseInterfaces(json) };
  });
  const [root] = all;
  if (root?.kind !== "host")
    throw new ProbeError(`the network namespaces of ${name} could not be listed`);
  return { root, all, networks };
}

function ownerOf(
  file: string,
  container: Container | undefined,
  networks: readonly Network[],
): Pick<Netns, "kind" | "name" | "enter"> {
  if (container)
    return {
      kind: "container",
      name: nameInTopology(container),
      enter: netnsExecOfProcess(container.pid),
    };
  if (file.startsWith("/var/run/netns/"))
    return { kind: "namespace", name: basename(file), enter: netnsExec(basename(file)) };
  const network = networks.find(({ id }) => file.includes(`-${id.slice(0, 10)}`));
  return {
    kind: network ? "network" : "namespace",
    name: network?.name ?? file,
    enter: ["nsenter", `--net=${file}`],
  };
}

/**
 * Inspects a container's network namespace with `docker exec` and the programs in the container's
 * image. This is the fallback for a user who may not run nsenter.
 */
export async function netnsByExec(host: ObservedHost, container: Container): Promise<Netns> {
  const enter = ["docker", "exec", container.name];
  const interfaces = await interfacesOf(host.session, enter, `the container ${container.name}`);
  return {
    host,
    kind: "container",
    name: nameInTopology(container),
    inode: undefined,
    enter,
    interfaces,
    containers: [container],
  };
}

/**
 * Runs a read-only command in a network namespace and returns the cached output, or undefined if
 * the command failed.
 */
export const readIn = (
  { host, enter }: Netns,
  ...command: readonly string[]
): Promise<string | undefined> => host.session.readOrUndefined([...enter, ...command]);

/**
 * Reads a net.ipv4 sysctl in a network namespace. `path` is relative to /proc/sys/net/ipv4, such as
 * `conf/eth0/forwarding`.
 */
export const sysctlIn = (netns: Netns, path: string): Promise<string | undefined> =>
  readIn(netns, "cat", `/proc/sys/net/ipv4/${path}`);

/**
 * Returns shell code that the user can paste as root to run a command in a network namespace. For a
 * container, the code uses nsenter, because a command run with `docker exec` would lack the
 * required capabilities.
 */
export function commandIn(
  { host, kind, enter, containers: [owner] }: Netns,
  command: Shell,
): Shell {
  const prefix = kind === "container" && owner ? netnsExecOfProcess(owner.pid) : enter;
  const isList = outsideQuotes(command).includes(" && ");
  const script = prefix.length > 0 && isList ? sh`sh -c ${String(command)}` : command;
  return runOn(host.on, sh`${prefix} ${script}`);
}
