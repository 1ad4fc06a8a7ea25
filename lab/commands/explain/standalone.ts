import { isIPv4 } from "node:net";
import { Command } from "commander";
import {
  hostId,
  nodeId,
  type Shell,
  sh,
  skipped,
  withHostInFixes,
} from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { needsRoot } from "../../hosts/netnsExec.ts";
import { observe } from "../../hosts/observe.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import { staleNamespaceFaults } from "../../network/diagnosis/causes/joined.ts";
import { configuredFaults } from "../../network/diagnosis/configured.ts";
import { reachFromOutside } from "../../network/diagnosis/outside.ts";
import { reachObject } from "../../network/diagnosis/questions.ts";
import { type Diagnosis, mergeDiagnoses, notProbed } from "../../network/diagnosis/reach.ts";
import { reachAsClient } from "../../network/diagnosis/throughProxy.ts";
import { stoppedFault } from "../../network/faults/containerState.ts";
import { hasUnlistedOverlay, swarmAttachmentFaults } from "../../network/faults/swarmAttachment.ts";
import type { Inventory } from "../../network/inventory.ts";
import { pathEndpointOf } from "../../network/trace/ends.ts";
import { findNamed, type NamedEndpoint } from "../../network/trace/named.ts";
import { namespaceGraphOf } from "../../network/trace/namespaceGraph.ts";
import { chosenInventory, type HostOption, hostOption } from "../terminal/hostOption.ts";
import { explainDiagnosis } from "./diagnosis.ts";
import { type Explanation, print } from "./format.ts";
import { parseTarget, type RequestedTarget, targetInWords } from "./target.ts";

export const FROM =
  "a container, a Compose service, a network namespace, `host`, or the IPv4 " +
  "address of a client on another machine";
export const TO = "NAME[:PORT[/udp]] or a URL; NAME is a name, an address or `host`";

/** Builds the `explain` command of the npm package, which works without an environment. */
export const standaloneExplain = (): Command =>
  new Command("explain")
    .summary("name why a container cannot connect, and how to fix it")
    .description(
      "Follows real packets, and finds where they are lost. Exit codes: 0 no fault " +
        "found, 1 a fault was found, 2 the path could not be inspected.",
    )
    .argument("<from>", FROM)
    .argument("<to>", TO)
    .option("--json", "print JSON, with faults and fixes as a list")
    .addOption(hostOption())
    .action(async (from: string, to: string, options: HostOption & { readonly json?: true }) => {
      const result = await explainStandalone(await chosenInventory(options), from, to);
      if (!result) throw new LabError(`there is no container or namespace ${from}`);
      print(result, options.json);
    });

/**
 * Traces packets from `sender` to `target`, without needing a Pulumi stack. Returns undefined if
 * `sender` is not a container, a namespace, the host or an IPv4 address.
 */
export async function explainStandalone(
  inventory: Inventory,
  sender: string,
  target: string,
  port?: number,
): Promise<Explanation | undefined> {
  const from = await findNamed(inventory, sender);
  if (!from && !isIPv4(sender)) return undefined;
  const wanted = parseTarget(target, port);
  const found = from
    ? await diagnose(inventory, from, wanted)
    : await reachFromOutside(namespaceGraphOf(inventory), sender, wanted.name, wanted).catch(
        notProbed,
      );

  const advice = adviceToSeeAll(inventory, found, [sender, targetInWords(wanted)]);
  const isInconclusive = found.faults.length === 0 && found.unsent !== undefined;
  const rest = isInconclusive
    ? {
        faults: [
          skipped(
            "unseen",
            "the settings show no cause, and the path could not be inspected",
            advice,
          ),
        ],
      }
    : { rows: advice ? [["to see all", String(advice)]] : [] };
  const name = from?.container?.name ?? (sender === "host" ? inventory.here.name : sender);
  // A cause on another host than the sender's has already named that host.
  const placed = { ...found, faults: withHostInFixes(from?.host.on, found.faults) };
  return explainDiagnosis(inventory, name, targetInWords(wanted), mergeDiagnoses(placed, rest));
}

function adviceToSeeAll(
  { here, hosts }: Inventory,
  { paths }: Diagnosis,
  words: readonly string[],
): Shell | undefined {
  // Give the full paths of Node.js and of this program, because sudo replaces PATH.
  if (here.session.local)
    return needsRoot(here.session)
      ? sh`sudo ${process.argv.slice(0, 2)} explain ${words}`
      : undefined;
  const limited = hosts.filter(({ session }) => needsRoot(session)).map(({ name }) => name);
  if (limited.length > 0)
    return sh`log in to ${limited} as root, or as a user with sudo and no password`;
  const last = paths.find(({ ending }) => ending === "leaves")?.hops.at(-1);
  return last?.isTunnelled
    ? sh`add --host for the host that has the address ${last.flow.destination}`
    : undefined;
}

/**
 * Diagnoses a connection by sending probes. If the probes cannot be sent or trusted, looks for the
 * cause in the Docker configuration instead.
 */
async function diagnose(
  inventory: Inventory,
  from: NamedEndpoint,
  wanted: RequestedTarget,
): Promise<Diagnosis> {
  const { container, host } = from;
  const stale = container ? await staleNamespaceFaults(inventory, host, container) : [];
  if (stale.length > 0) return mergeDiagnoses({ faults: stale });
  const configured = async () =>
    container || from.id === hostId(host.on)
      ? configuredFaults(inventory, from, wanted.name, wanted)
      : [];
  if (container && !container.running) {
    const stopped = stoppedFault(container);
    const ofSwarm = await swarmAttachmentFaults(inventory.hosts, host, container);
    if (ofSwarm.length > 0)
      return mergeDiagnoses({ rows: [["not probed", stopped.what]], faults: ofSwarm });
    // Without the sender's networks, the settings would seem to isolate the sender.
    if (await hasUnlistedOverlay(host, container)) return mergeDiagnoses({ faults: [stopped] });
    const faults = await configured();
    if (faults.length > 0) return mergeDiagnoses({ rows: [["not probed", stopped.what]], faults });
    return mergeDiagnoses({
      rows: [["settings", "no cause found; the target may not have been ready yet"]],
      faults: [stopped],
    });
  }

  // Probe packets give unreliable results if this command runs without root, or if the sender is a
  // crash-looping container, which may exit during a probe.
  const isReliable = !needsRoot(host.session) && !container?.details.restarts;
  if (isReliable) return probe(inventory, from, wanted);
  const probed = await probe(inventory, from, wanted).catch(notProbed);
  const isSettled = probed.unsent === undefined && probed.faults.length === 0;
  const faults = isSettled ? [] : await configured();
  return faults.length > 0 ? { ...probed, faults } : probed;
}

async function probe(
  inventory: Inventory,
  { id, host }: NamedEndpoint,
  { name, ...service }: RequestedTarget,
): Promise<Diagnosis> {
  const graph = namespaceGraphOf(inventory);
  const seen = observe(host.session);
  const [from, namespaces, containers] = await Promise.all([
    pathEndpointOf(graph, id),
    seen.namespaces(),
    ignoreProbeError(seen.containers()),
  ]);
  const isNamespace = namespaces.includes(name) && !containers?.has(name);
  if (name !== "host" && !isNamespace) return reachAsClient(graph, from, name, service);
  const to = await pathEndpointOf(
    graph,
    name === "host" ? hostId(host.on) : nodeId("namespace", name, host.on),
  );
  return reachObject(graph, from, to, service);
}
