import { distinctFindings, type Finding } from "../../../components/lib/util/finding.ts";
import type { Netns } from "../../hosts/netns.ts";
import { ignoreProbeError, ProbeError } from "../../hosts/probeError.ts";
import { isMisrouted } from "../trace/ends.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import type { Path } from "../trace/path.ts";
import { proxiedFlow, trace } from "../trace/trace.ts";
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
import { type Probe, type ProbeAnswer, pingProbe, tcpProbe } from "./probes.ts";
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

/** Traces the path to a target, sends probes along it, and diagnoses the first probe that fails. */
export async function reach(
  graph: NamespaceGraph,
  from: Netns,
  target: Target,
): Promise<Diagnosis> {
  const { address, netns: to, port, answersPing = port === undefined } = target;
  const ping = pingProbe(address);
  const main = port === undefined ? ping : tcpProbe(address, port, target.isProxied);
  const path = await trace(graph, from, main.flow);
  const proxied = await proxiedFlow(path);
  if (to && isMisrouted(path, to)) {
    const rows = [["not sent", `packets to ${address} would not go to ${to.name}`]];
    return mergeDiagnoses({
      paths: [path],
      rows,
      faults: await causesOfMisroutedPath(graph, from, to, path),
    });
  }
  const [sender] = path.hops;
  // Keep the ping within the path's smallest MTU. A larger ping would make the sender cache that
  // MTU, which hides the bottleneck from the sender's programs for ten minutes.
  const size =
    sender && sender.device.name !== "lo"
      ? (bottleneckOf(path) ?? fullSizeProbeBytes(path))
      : undefined;
  const send = (probe: Probe) => probe.send(from, probeTimeoutSecOf(graph));
  const pings = [ping];
  if (size) pings.push(pingProbe(address, size));
  const [connected, pinged] = await Promise.all([
    main === ping ? [] : sendAll([main], send),
    sendAll(pings, send).catch(ifOptional(main !== ping)),
  ]);
  const isPinged = pinged[0]?.answer.ok === true;
  // If the target does not respond to the ordinary ping, discard the result of the large ping that
  // tests the MTU. The unanswered ordinary ping is then a failure only if the target is required to
  // respond to pings.
  const pingsIfSilent = answersPing ? pinged.slice(0, 1) : [];
  const sent = [...connected, ...(isPinged ? pinged : pingsIfSilent)];
  const parts: Partial<Diagnosis>[] = [{ paths: [path] }];
  for (const { probe, answer } of sent) {
    const isSettled = answer.ok || mergeDiagnoses(...parts).faults.length > 0;
    parts.push(
      isSettled
        ? { rows: [resultRow(probe, answer)] }
        : await investigate(graph, from, to, probe, answer),
    );
  }
  if (mergeDiagnoses(...parts).faults.length > 0) return mergeDiagnoses(...parts);
  if (size && !isPinged && !answersPing)
    parts.push({ untested: ["large packets (MTU), because the target does not respond to ping"] });
  else if (path.ending === "leaves") parts.push({ untested: ["a smaller MTU beyond this host"] });
  if (from.kind === "host" && port !== undefined && path.ending === "delivered")
    parts.push({
      untested: [
        "clients on other machines, to which other firewall rules apply " +
          "(give a client's address as FROM)",
      ],
    });
  parts.push({ faults: await bottleneckFaults(graph, path) });
  parts.push({ faults: await sharedMacs(graph, path.hops, false) });
  // Check the MTUs along the VXLAN tunnel even though the probes passed. A host that has learned
  // the path MTU fragments the tunnel's packets for a few minutes, which hides a small MTU from
  // probes.
  if (sender && size)
    parts.push({
      faults: await smallMtuFaults(
        graph,
        path.hops.filter(({ isTunnelled }) => isTunnelled),
        sender,
        size,
      ),
    });
  if (proxied) {
    const netns = await ignoreProbeError(graph.ofContainer(path.at.host, proxied.container));
    parts.push(
      await reach(graph, path.at, {
        address: proxied.flow.destination,
        port: proxied.flow.port,
        netns,
        isProxied: true,
      }),
    );
  }
  return mergeDiagnoses(...parts);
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
