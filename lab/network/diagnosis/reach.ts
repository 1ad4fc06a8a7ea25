import { distinctFindings, type Finding } from "../../../components/internal/index.ts";
import type { Netns } from "../../hosts/netns.ts";
import { ignoreProbeError, ProbeError } from "../../hosts/probeError.ts";
import { diagnosePausedContainers } from "../faults/containerState.ts";
import { isMisrouted } from "../trace/ends.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import type { Path } from "../trace/path.ts";
import { natTargetOf, type Publication, publicationOn } from "../trace/published.ts";
import { type ProxiedFlow, proxiedFlow, trace } from "../trace/trace.ts";
import { divertedPortFaults } from "./causes/divertedPorts.ts";
import {
  bottleneckFaults,
  bottleneckOf,
  fullSizeProbeBytes,
  smallMtuFaults,
} from "./causes/links.ts";
import { sharedMacs } from "./causes/macs.ts";
import { dropsIn } from "./causes/rules.ts";
import { socketCauses } from "./causes/sockets.ts";
import { probeTimeoutSecOf, probeWithCapture } from "./experiment.ts";
import { describeLoss, type Loss } from "./loss.ts";
import { type Probe, type ProbeAnswer, pingProbe, senderUserOptions, tcpProbe } from "./probes.ts";
import type { TargetService } from "./service.ts";
import { causesOfFailedProbe, causesOfMisroutedPath } from "./verdict.ts";

/**
 * The result of probing a connection: the paths taken, the probes' outcomes and the problems found.
 */
export interface Diagnosis {
  /**
   * The traced paths. There are two if docker-proxy opens a second connection. If a name has
   * several addresses, only one address's path is included.
   */
  readonly paths: readonly Path[];
  /** The rows to print for the diagnosis, each a label and a value. */
  readonly rows: readonly (readonly string[])[];
  /** The problems found. Empty only if every probe that was sent succeeded. */
  readonly faults: readonly Finding[];
  readonly loss?: Loss | undefined;
  /** The reason why some probes could not be sent. Undefined if all were sent. */
  readonly unsent?: string | undefined;
  /**
   * Notes on what the probes did not cover, and so may still be broken even if `faults` is empty.
   */
  readonly untested: readonly string[];
}

export const mergeDiagnoses = (...parts: readonly Partial<Diagnosis>[]): Diagnosis => ({
  paths: parts.flatMap(({ paths = [] }) => paths),
  rows: parts.flatMap(({ rows = [] }) => rows),
  faults: distinctFindings(parts.flatMap(({ faults = [] }) => faults)),
  loss: parts.find(({ loss }) => loss)?.loss,
  unsent: parts.find(({ unsent }) => unsent)?.unsent,
  untested: [...new Set(parts.flatMap(({ untested = [] }) => untested))],
});

/**
 * Turns a ProbeError (a probe could not be sent) into a diagnosis that only says "not probed" and
 * why, so that the caller can still report its other findings. Rethrows any other error.
 */
export function notProbed(error: unknown): Diagnosis {
  if (error instanceof ProbeError)
    return mergeDiagnoses({ rows: [["not probed", error.message]], unsent: error.message });
  throw error;
}

export interface Target extends TargetService {
  readonly address: string;
  /**
   * The namespace that should receive the probes, if known. No probe is sent if the path leads to a
   * different namespace.
   */
  readonly netns?: Netns | undefined;
  /** True if docker-proxy opens this connection on behalf of a published port's client. */
  readonly isProxied?: boolean | undefined;
}

/** A traced connection that is about to be probed. */
interface Connection {
  readonly graph: NamespaceGraph;
  readonly from: Netns;
  readonly target: Target;
  readonly path: Path;
}

interface SentProbe {
  readonly probe: Probe;
  readonly answer: ProbeAnswer;
}

/** Traces the path to a target, sends probes along it, and diagnoses the first probe that fails. */
export async function reach(
  graph: NamespaceGraph,
  from: Netns,
  target: Target,
): Promise<Diagnosis> {
  const { address, port } = target;
  const connect = port === undefined ? undefined : tcpProbe(address, port, target.isProxied);
  const ping = pingProbe(address);
  const path = await trace(graph, from, (connect ?? ping).flow);
  const notSent = ({ name }: { readonly name: string }, faults: readonly Finding[]) => {
    const rows = [["not sent", `packets to ${address} would not go to ${name}`]];
    return mergeDiagnoses({ paths: [path], rows, faults });
  };
  const publication = await publicationOn(graph, path);
  const diverted = await divertedPortFaults(path, publication);
  if (publication && diverted.length > 0) return notSent(publication.container, diverted);
  const to = natTargetOf(publication) ?? target.netns;
  if (to && isMisrouted(path, to))
    return notSent(to, await causesOfMisroutedPath(graph, from, to, path));

  const connection = { graph, from, target: { ...target, netns: to }, path };
  const { sent, ignoresPings } = await sendProbes(connection, connect, ping);
  const probed = await judgeProbes(connection, sent);
  if (probed.faults.length > 0) return probed;

  const untested = await untestedBy(connection, ignoresPings);
  const faults = await latentFaults(connection);
  const proxied = await proxiedFlow(path);
  const behindPort = proxied
    ? await reachBehindProxy(connection, proxied)
    : await probeLastLink(graph, publication, path);
  const paused = diagnosePausedContainers(publication?.netns);
  return mergeDiagnoses(probed, { untested, faults }, behindPort, paused);
}

/**
 * Keeps the large ping within the path's smallest MTU. A larger ping would make the sender cache
 * that MTU, which hides the bottleneck from the sender's programs for ten minutes.
 */
function largePingBytes(path: Path): number | undefined {
  const [sender] = path.hops;
  if (!sender || sender.device.name === "lo") return undefined;
  return bottleneckOf(path) ?? fullSizeProbeBytes(path);
}

/** Sends all probes at once, and returns the probes whose answers count. */
async function sendProbes(
  { graph, from, target, path }: Connection,
  connect: Probe | undefined,
  ping: Probe,
): Promise<{ sent: SentProbe[]; ignoresPings: boolean }> {
  const { address, answersPing = !connect } = target;
  const size = largePingBytes(path);
  const pings = size ? [ping, pingProbe(address, size)] : [ping];
  const send = (probe: Probe) => probe.send(from, probeTimeoutSecOf(graph));
  const [connected, pinged] = await Promise.all([
    connect ? sendAll([connect], send) : [],
    sendAll(pings, send).catch(ifOptional(connect !== undefined)),
  ]);
  if (pinged[0]?.answer.ok) return { sent: [...connected, ...pinged], ignoresPings: false };
  if (!answersPing) return { sent: connected, ignoresPings: true };
  // The large ping says nothing about the MTU if the ordinary ping is lost too.
  return { sent: [...connected, ...pinged.slice(0, 1)], ignoresPings: false };
}

/** Investigates the failed probes in order, until a fault is found. */
async function judgeProbes(
  { graph, from, target, path }: Connection,
  sent: readonly SentProbe[],
): Promise<Diagnosis> {
  let diagnosis = mergeDiagnoses({ paths: [path] });
  for (const { probe, answer } of sent) {
    const isSettled = answer.ok || diagnosis.faults.length > 0;
    const result = isSettled
      ? { rows: [resultRow(probe, answer)] }
      : await investigate(graph, from, target.netns, probe, answer);
    diagnosis = mergeDiagnoses(diagnosis, result);
  }
  return diagnosis;
}

async function untestedBy(
  { from, target, path }: Connection,
  ignoresPings: boolean,
): Promise<string[]> {
  const untested: string[] = [];
  if (ignoresPings && largePingBytes(path))
    untested.push("large packets (MTU), because the target does not respond to ping");
  else if (path.ending === "leaves") untested.push("a smaller MTU beyond this host");
  if (from.kind === "host" && target.port !== undefined && path.ending === "delivered") {
    untested.push(
      "clients on other machines, to which other firewall rules apply " +
        "(give a client's address as FROM)",
    );
  }
  if (target.port !== undefined && (await senderUserOptions(from)) === undefined)
    untested.push("firewall rules for other users than root, because the sender's user is unknown");
  return untested;
}

/** Returns the faults that a path can have although every probe has passed. */
async function latentFaults({ graph, path }: Connection): Promise<Finding[]> {
  const faults = [
    ...(await bottleneckFaults(graph, path)),
    ...(await sharedMacs(graph, path.hops, false)),
  ];
  const [sender] = path.hops;
  const size = largePingBytes(path);
  if (!sender || !size) return faults;
  // A host that has learned the path MTU fragments the VXLAN tunnel's packets for a few minutes,
  // which hides a small MTU from probes.
  const tunnel = path.hops.filter(({ isTunnelled }) => isTunnelled);
  return [...faults, ...(await smallMtuFaults(graph, tunnel, sender, size))];
}

/** Diagnoses the second connection, which docker-proxy opens to the container. */
async function reachBehindProxy(
  { graph, path }: Connection,
  { container, flow }: ProxiedFlow,
): Promise<Diagnosis> {
  const netns = await ignoreProbeError(graph.ofContainer(path.at.host, container));
  return reach(graph, path.at, {
    address: flow.destination,
    port: flow.port,
    netns,
    isProxied: true,
  });
}

/**
 * Matches the ids of findings that depend on the sender's address, or on the chains that the
 * sender's packets pass. The host's probe says nothing about these for a published port's client.
 */
const OF_ONE_SENDER = /^(firewall-|engine-|route-|source-ports$|port-guard$|bridge-filter$)/;

/**
 * Probes the container behind a published TCP port from its host, over the bridge and the veth pair
 * that every client's packets cross. A client's own pings end at the host, and a client on another
 * machine sends no probe at all.
 */
export async function probeLastLink(
  graph: NamespaceGraph,
  publication: Publication | undefined,
  { at, flow }: Path,
): Promise<Partial<Diagnosis>> {
  if (!publication || at !== publication.netns || flow.protocol !== "tcp") return {};
  const { root, container } = publication;
  const target = { address: flow.destination, port: flow.port, netns: at };
  const { rows, faults, loss, unsent } = await reach(graph, root, target).catch(notProbed);
  const hindrance = unsent ?? faults.find(({ id }) => OF_ONE_SENDER.test(id))?.what;
  if (hindrance !== undefined)
    return { untested: [`the link to ${container.name}, because ${hindrance}`] };
  return {
    rows: [["also probed", `from ${root.name} to ${container.name}`], ...rows],
    faults,
    loss,
  };
}

const sendAll = (probes: readonly Probe[], send: (probe: Probe) => Promise<ProbeAnswer>) =>
  Promise.all(probes.map(async (probe) => ({ probe, answer: await send(probe) })));

const ifOptional = (isOptional: boolean) => (error: unknown) => {
  if (isOptional && error instanceof ProbeError) return [];
  throw error;
};

export const resultRow = ({ label, flow }: Probe, { result }: ProbeAnswer): string[] => [
  label,
  `${result} ${flow.protocol === "tcp" ? "at" : "from"} ${flow.destination}`,
];

/**
 * Diagnoses why a probe failed, usually by repeating the probe under packet capture. Reports no
 * problem if the second attempt succeeds.
 */
export async function investigate(
  graph: NamespaceGraph,
  from: Netns,
  meant: Netns | undefined,
  probe: Probe,
  answer: ProbeAnswer,
): Promise<Diagnosis> {
  const path = await trace(graph, from, probe.flow);
  const isDelivered = path.ending === "delivered";
  const closed =
    isDelivered && probe.flow.protocol === "tcp" && answer.result === "refused"
      ? await socketCauses(graph, from, path)
      : [];
  if (closed.length > 0)
    return mergeDiagnoses({ rows: [resultRow(probe, answer)], faults: closed });
  const tried = await probeWithCapture(graph, from, probe, path);
  const { loss, unseen } = tried;
  const rows = [resultRow(probe, tried.answer)];
  if (tried.answer.ok) return mergeDiagnoses({ rows });
  if (loss) rows.push(["lost", describeLoss(loss)]);
  if (unseen) rows.push(["not seen", unseen]);
  for (const { isEngines, rule } of dropsIn(graph, tried)) {
    if (isEngines) rows.push(["rule", rule]);
  }
  return mergeDiagnoses({
    rows,
    loss,
    faults: await causesOfFailedProbe(
      graph,
      from,
      meant ?? (isDelivered ? path.at : undefined),
      tried,
    ),
  });
}
