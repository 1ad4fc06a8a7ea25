import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, openSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { Command, Option } from "commander";
import { hostOf } from "../../../stacks/topology/nodeId.ts";
import type { TopologyNode } from "../../../stacks/topology/topology.ts";
import { capture } from "../../capture/capture.ts";
import type { Journey } from "../../capture/journeys.ts";
import { pcapngWriter } from "../../capture/pcapng.ts";
import { reportOf, reportText } from "../../capture/report.ts";
import { netnsExecOf, tapsAlong, tapsAt } from "../../capture/taps.ts";
import { PATIENCE_SEC } from "../../checks/from.ts";
import { sourceOf } from "../../checks/nodes.ts";
import { LabError } from "../../cli/errors.ts";
import { wholeNumber } from "../../cli/numbers.ts";
import { type Context, contextOf, environmentHost } from "../../findings/context.ts";
import { pingAnswer, pingCommand } from "../../observe/ping.ts";
import { requireEngine } from "../../state/engineIdentity.ts";
import { readOutputs } from "../../state/outputs.ts";
import { pathBetween } from "../../topology/paths.ts";
import { findNode } from "../explain/explain.ts";
import { targetOf } from "../explain/path.ts";

interface Options {
  readonly filter?: string;
  readonly count?: number;
  readonly seconds?: number;
  readonly ping?: true;
  readonly run?: string;
  readonly pcap?: string;
  readonly json?: true;
}

export const captureCommand = (): Command =>
  new Command("capture")
    .summary("show the packets of an object, or at every hop between two")
    .description(
      "Captures with tcpdump on the hosts, until Ctrl-C or a limit. With two objects it lists each packet between them at every " +
        "hop. Needs root on this host. Exit codes: 0 success, 2 it could not capture.",
    )
    .argument("<environment>", "stack of this project")
    .argument("<object>", "host, container, namespace, network, port or etcd member, named as for lab explain")
    .argument("[other]", "the other end")
    .option("--filter <expression>", "as in pcap-filter(7); between two objects it also selects what a tunnel carries")
    .option("--count <packets>", "end after this many packets", wholeNumber(1, 1e9))
    .option("--seconds <seconds>", "end after this time", wholeNumber(1, 86_400))
    .addOption(new Option("--ping", "send one ping to the other end, then end").conflicts("run"))
    .option("--run <command>", "run a shell command here, then end")
    .option("--pcap <file>", "also write a pcapng file, for Wireshark and lab graph")
    .option("--json", "print a line of JSON for each packet")
    .action(run);

async function run(environment: string, object: string, other: string | undefined, options: Options): Promise<void> {
  const { filter, count = Number.POSITIVE_INFINITY, seconds, pcap, json } = options;
  if (pcap !== undefined && existsSync(pcap)) throw new LabError(`${pcap} exists already; choose another file`);
  const context = contextOf(environment, await readOutputs(environment));
  await requireEngine(environment);
  const start = await findNode(context, object);
  const end = other === undefined ? undefined : await findNode(context, other);
  const path = end && pathBetween(context.outputs.topology, start.id, end.id);
  const target = end && path && (await targetOf(context, path, end));
  const way = path ? await tapsAlong(context, path.hops, target) : await tapsAt(context, start);
  if (way.places.length === 0) throw new LabError(`nothing to capture: ${path?.blocked ?? "no interface is up there"}`);
  if (path?.blocked !== undefined) console.error(`Blocked: ${path.blocked}`);
  const send = options.ping && (await pinger(context, start, target));

  const ending = new AbortController();
  const { signal } = ending;
  const stop = () => ending.abort();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(name, stop);
  process.stdout.on("error", stop);
  let save: ((journey: Journey) => void) | undefined;
  const during = () => {
    if (pcap !== undefined) {
      const file = openSync(pcap, "wx", 0o600);
      save = pcapngWriter((bytes) => writeFileSync(file, bytes));
    }
    if (seconds !== undefined) void setTimeout(seconds * 1_000, undefined, { ref: false }).then(stop);
    if (send) return send();
    if (options.run !== undefined) return runUntil(options.run, signal);
    console.error(`Capturing at ${way.places.map(({ name }) => name).join(", ")}`);
    return once(signal, "abort");
  };
  const show = (journey: Journey) => {
    if (journey.number > count) return;
    save?.(journey);
    console.log(json ? JSON.stringify(reportOf(journey)) : reportText(reportOf(journey)));
    if (journey.number === count) stop();
  };
  const dropped = await capture(context, way, { filter, signal, during, show, isLive: !send }).finally(stop);
  if (dropped > 0) console.error(`warning: ${dropped} frames came too fast to be captured; use --filter`);
}

/** Sends one ping. A container or namespace first forgets the neighbours that it has learned, so that ARP shows. */
async function pinger(context: Context, start: TopologyNode, target: string | undefined): Promise<() => Promise<void>> {
  if (target === undefined || sourceOf(start) === undefined) {
    throw new LabError("--ping needs a host, container or namespace, and another object with an address");
  }
  const { session } = environmentHost(context, hostOf(start.id));
  const enter = await netnsExecOf(context, start);
  const isHosts =
    start.kind === "host" ||
    context.outputs.topology.links.some(({ kind, from }) => kind === "shares" && from === start.id);
  return async () => {
    if (!isHosts) await session.attempt([...enter, "ip", "neigh", "flush", "all"]);
    const said = await session.say([...enter, ...pingCommand(target, PATIENCE_SEC)]);
    const answer = pingAnswer(said);
    if (answer === undefined) throw new LabError(`no ping was sent: ${said.text}`);
    if (answer === "silence") console.error(`No reply from ${target} in ${PATIENCE_SEC} s`);
  };
}

/** Its output goes to standard error, apart from the packets. The signal ends it with its children. */
async function runUntil(command: string, signal: AbortSignal): Promise<void> {
  const child = spawn("sh", ["-c", command], { stdio: ["ignore", 2, 2], detached: true });
  const end = () => child.pid && process.kill(-child.pid);
  signal.addEventListener("abort", end);
  await once(child, "exit").finally(() => signal.removeEventListener("abort", end));
}
