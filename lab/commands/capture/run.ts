import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, openSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { Command, Option } from "commander";
import { LabError } from "../../hosts/errors.ts";
import { PATIENCE_SEC, pingAnswer, pingCommand } from "../../hosts/ping.ts";
import { ENDING_SIGNALS } from "../../hosts/signals.ts";
import { capture } from "../../network/capture/capture.ts";
import type { CapturePath, Journey } from "../../network/capture/journeys.ts";
import { pcapngWriter } from "../../network/capture/pcapng.ts";
import {
  type CaptureTarget,
  type Tap,
  tapsAlong,
  tapsAt,
  tapsForPublishedPort,
} from "../../network/capture/taps.ts";
import type { Inventory } from "../../network/inventory.ts";
import {
  isMisrouted,
  type PathEndpoint,
  pathEndpointOf,
  traceBetween,
} from "../../network/trace/ends.ts";
import { namespaceGraphOf } from "../../network/trace/namespaceGraph.ts";
import { describePathEnding, type Path } from "../../network/trace/path.ts";
import { type HostOption, hostOption } from "../terminal/hostOption.ts";
import { wholeNumber } from "../terminal/numbers.ts";
import { reportOf, reportText } from "../terminal/packets.ts";

export interface Options extends HostOption {
  readonly filter?: string;
  readonly count?: number;
  readonly seconds?: number;
  readonly ping?: true;
  readonly run?: string;
  readonly pcap?: string;
  readonly json?: true;
}

/** Builds the `capture` command with its options. The caller adds the arguments and the action. */
export const captureCommandWithOptions = (): Command =>
  new Command("capture")
    .summary("show the packets of an object, or at every hop between two")
    .description(
      "Captures with tcpdump on the hosts, until Ctrl-C or a limit. With two " +
        "objects, lists each packet between them at every hop. Capturing on this " +
        "host needs root. Exit codes: 0 success, 1 --ping or --run caused no " +
        "packet, 2 the capture could not be run.",
    )
    .option(
      "--filter <expression>",
      "as in pcap-filter(7); between two objects it also selects what a tunnel carries",
    )
    .option("--count <packets>", "stop after this many packets", wholeNumber(1, 1e9))
    .option("--seconds <seconds>", "stop after this time", wholeNumber(1, 86_400))
    .addOption(new Option("--ping", "send one ping to the other end, then stop").conflicts("run"))
    .option("--run <command>", "run a shell command on this host, then stop")
    .option("--pcap <file>", "also write a pcapng file, for Wireshark and lab graph")
    .option("--json", "print a line of JSON for each packet")
    .addOption(hostOption());

export async function run(
  inventory: Inventory,
  start: CaptureTarget,
  end: CaptureTarget | undefined,
  options: Options,
): Promise<void> {
  const { filter, count = Number.POSITIVE_INFINITY, seconds, pcap, json } = options;
  if (pcap !== undefined && existsSync(pcap))
    throw new LabError(`${pcap} already exists; choose another file`);
  const traced = end && (await traceFor(inventory, start, end));
  const way = await tapsFor(inventory, start, traced?.path);
  const blocked = traced && describePathEnding(traced.path);
  if (way.places.length === 0)
    throw new LabError(`nothing to capture: ${blocked ?? "no interface is up there"}`);
  if (blocked !== undefined) console.error(`Blocked: ${blocked}`);
  const send = options.ping && pinger(traced);

  const ending = new AbortController();
  const { signal } = ending;
  const stop = () => ending.abort();
  for (const name of ENDING_SIGNALS) process.once(name, stop);
  process.stdout.on("error", stop);
  let save: ((journey: Journey) => void) | undefined;
  const during = () => {
    if (pcap !== undefined) {
      const file = openSync(pcap, "wx", 0o600);
      save = pcapngWriter((bytes) => writeFileSync(file, bytes));
    }
    if (seconds !== undefined)
      void setTimeout(seconds * 1_000, undefined, { ref: false }).then(stop);
    if (send) return send();
    if (options.run !== undefined) return runUntil(options.run, signal);
    console.error(`Capturing at ${way.places.map(({ name }) => name).join(", ")}`);
    return once(signal, "abort");
  };
  let isEmpty = true;
  const show = (journey: Journey) => {
    if (journey.number > count) return;
    isEmpty = false;
    save?.(journey);
    console.log(json ? JSON.stringify(reportOf(journey)) : reportText(reportOf(journey)));
    if (journey.number === count) stop();
  };
  const dropped = await capture(inventory, way, {
    filter,
    signal,
    during,
    show,
    isLive: !send,
  }).finally(stop);
  if (isEmpty && (send || options.run !== undefined)) {
    console.error(`No packet passed ${way.places.map(({ name }) => name).join(", ")}`);
    process.exitCode = 1;
  }
  if (dropped > 0)
    console.error(`warning: ${dropped} frames came too fast to be captured; use --filter`);
}

interface Traced {
  readonly from: PathEndpoint;
  readonly to: PathEndpoint;
  readonly path: Path;
}

async function traceFor(
  inventory: Inventory,
  start: CaptureTarget,
  end: CaptureTarget,
): Promise<Traced> {
  const graph = namespaceGraphOf(inventory);
  const [from, to] = await Promise.all([
    pathEndpointOf(graph, start.id),
    pathEndpointOf(graph, end.id),
  ]);
  if ([from, to].some(({ netns }) => netns.inode === undefined))
    throw new LabError("capturing needs root on the engine's machine");
  const path = await traceBetween(graph, from, to);
  if (!path) throw new LabError(`nothing to capture: ${to.name} has no address`);
  return { from, to, path };
}

function tapsFor(
  inventory: Inventory,
  start: CaptureTarget,
  path: Path | undefined,
): Promise<CapturePath<Tap>> {
  if (!path) return tapsAt(inventory, start);
  return start.kind === "port"
    ? tapsForPublishedPort(inventory, start, path)
    : tapsAlong(inventory, path);
}

/**
 * Returns a function that sends one ping along the traced path. If the sender is a container or a
 * namespace, the function first flushes the sender's ARP cache, so that the capture shows ARP.
 */
function pinger(traced: Traced | undefined): () => Promise<void> {
  const target = traced?.path.hops[0]?.flow.destination;
  if (!traced || target === undefined) throw new LabError("--ping needs two objects");
  const { from, to, path } = traced;
  if (isMisrouted(path, to.netns))
    throw new LabError(`a ping to ${target} would not go to ${to.name}, so none is sent`);
  const {
    host: { session },
    enter,
    kind,
  } = from.netns;
  return async () => {
    if (kind !== "host") await session.runOrUndefined([...enter, "ip", "neigh", "flush", "all"]);
    const outcome = await session.outcome([...enter, ...pingCommand(target, PATIENCE_SEC)]);
    const answer = pingAnswer(outcome);
    if (answer === undefined) throw new LabError(`no ping was sent: ${outcome.text}`);
    if (answer === "silence") console.error(`No reply from ${target} in ${PATIENCE_SEC} s`);
  };
}

/**
 * Runs a shell command until the command exits or the signal aborts, which also kills the child
 * processes. The command writes to standard error, so standard output has only the packets.
 */
async function runUntil(command: string, signal: AbortSignal): Promise<void> {
  const child = spawn("sh", ["-c", command], { stdio: ["ignore", 2, 2], detached: true });
  const end = () => child.pid && process.kill(-child.pid);
  signal.addEventListener("abort", end);
  await once(child, "exit").finally(() => signal.removeEventListener("abort", end));
}
