import { basename } from "node:path";
import { type Container, hasJoined, nameInTopology } from "./containers.ts";
import { factsOn } from "./facts.ts";
import { type Interface, interfacesOf, parseInterfaces } from "./interfaces.ts";
import { needsRoot, netnsExec, netnsExecOfContainer, netnsExecOfProcess } from "./netnsExec.ts";
import type { Network } from "./networks.ts";
import { ifSeen, ProbeError } from "./probeError.ts";
import type { ObservedHost } from "./session.ts";
import { outsideQuotes, runOn, type Shell, sh } from "./shell.ts";

const SCRIPT = new URL("netns.sh", import.meta.url);

/** A network namespace, named after its owner. */
export interface Netns {
  readonly host: ObservedHost;
  /** `network`: the engine keeps one for the bridge and the tunnel of each overlay network. */
  readonly kind: "host" | "container" | "namespace" | "network";
  readonly name: string;
  /** Undefined without root. */
  readonly inode: string | undefined;
  /** The prefix that runs a command in it. */
  readonly enter: readonly string[];
  /** Empty if they were not read. */
  readonly interfaces: readonly Interface[];
  /** Its owner first, then those that have joined it. */
  readonly containers: readonly Container[];
}

/** The network namespaces of a host. */
export interface HostNamespaces {
  readonly root: Netns;
  /** Without root, only the host's own. */
  readonly all: readonly Netns[];
  /** Empty if its engine does not answer: the kernel is asked all the same. */
  readonly networks: readonly Network[];
}

/** `isBrief` leaves out the interfaces of containers, which cost two processes each. */
export async function readHostNamespaces(
  host: ObservedHost,
  isBrief: boolean,
): Promise<HostNamespaces> {
  const { session, name } = host;
  const [listed, known] = await Promise.all([
    ifSeen(session.containers()),
    ifSeen(session.networks()),
  ]);
  const networks = [...(known?.values() ?? [])];
  // The processes of an engine on another machine are not this host's.
  const running = [...(listed?.values() ?? [])].filter((each) => each.running);
  const isHere = !session.local || running.some((each) => netnsExecOfContainer(session, each));
  const own = { host, kind: "host", name, enter: [] } as const;
  if (needsRoot(session)) {
    const containers = running.filter(({ details }) => details.networkMode === "host");
    const root = { ...own, inode: undefined, containers, interfaces: await interfacesOf(session) };
    return { root, all: [root], networks };
  }
  const pids = isHere ? running.map(({ pid }) => pid) : [];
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
      .sort((a, b) => Number(hasJoined(a)) - Number(hasJoined(b)));
    const owner = file.startsWith("/proc/self/") ? own : ownerOf(file, containers[0], networks);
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
  const network = networks.find(({ id }) => file.endsWith(`-${id.slice(0, 10)}`));
  return {
    kind: network ? "network" : "namespace",
    name: network?.name ?? file,
    enter: ["nsenter", `--net=${file}`],
  };
}

/** A container's namespace through the container's own programs, for a user who cannot enter it. */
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

/** The output of a command that only reads; undefined if it failed. */
export const readIn = (
  { host, enter }: Netns,
  ...command: readonly string[]
): Promise<string | undefined> => host.session.readOrUndefined([...enter, ...command]);

/** A setting below net.ipv4, as its path: `conf/eth0/forwarding`. */
export const sysctlIn = (netns: Netns, path: string): Promise<string | undefined> =>
  readIn(netns, "cat", `/proc/sys/net/ipv4/${path}`);

/**
 * Shell code for root to paste, which runs a command in the namespace. `docker exec` would lack the
 * capabilities.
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
