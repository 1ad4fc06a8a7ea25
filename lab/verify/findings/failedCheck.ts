import {
  distinctFindings,
  type Finding,
  hostOf,
  problem,
} from "../../../components/internal/index.ts";
import { hostOfSource, isHost, type Source } from "../../../stacks/checks/fields.ts";
import type { Check, CheckOf } from "../../../stacks/checks/kinds.ts";
import { incompatibleSettingsOn } from "../../hosts/engineVerdicts.ts";
import { observe } from "../../hosts/observe.ts";
import type { Diagnosis } from "../../network/diagnosis/reach.ts";
import { participantsOf } from "../checks/kinds.ts";
import { probeReach } from "../checks/reachProbe.ts";
import { engineSettingsThatBreakLab } from "../declared/labNeeds.ts";
import { type EnvironmentContext, environmentHost } from "./context.ts";
import { expectedContainerOf } from "./expected.ts";
import { foreignInterfaces } from "./foreign.ts";
import { gossipFaults, memberFaults, storedFaults, withoutWaitingEngines } from "./host.ts";
import { type ObjectRef, objectFaults } from "./object.ts";
import { hostPortFaults, listenerFaults } from "./packet.ts";
import { portFaults } from "./port.ts";
import { serviceFaults, swarmNodeFaults } from "./swarm.ts";
import { diagnoseCheck, mergeWithProbeFindings } from "./traffic.ts";
import { findingsOrSkipped } from "./unseen.ts";

/** Ids of the findings that are only symptoms: they report where something fails, but not why. */
const SYMPTOMS = [
  "unseen",
  "packet-lost",
  "neighbour-missing",
  "name-unknown",
  "name-upstream",
  "engine-isolation",
  "network-icc",
];

/**
 * Returns the faults that explain a failed check. Diagnoses the check's traffic and the objects
 * that the check involves first. If that finds only symptoms, tries the engine settings, then the
 * gossip between engines, and finally all objects of the check's lab.
 */
export async function causesOf(
  context: EnvironmentContext,
  check: Check,
  probed: Promise<Diagnosis> = diagnoseCheck(context, check),
): Promise<Finding[]> {
  const participants = participantsOf(check);
  const namedHosts = participants.filter((each) => each.kind === "host");
  const [{ faults: observed }, ...found] = await Promise.all([
    probed,
    ...participants.map((each) => objectFaults(context, each)),
    ...namedHosts.map(({ on }) => memberFaults(context, environmentHost(context, on))),
    kindSpecificFaults(context, check),
    hostPortFaults(context, check.lab),
  ]);
  const isSymptom = ({ id, level }: Finding) => level === "warning" || SYMPTOMS.includes(id);
  const faults = mergeWithProbeFindings(withoutWaitingEngines(found.flat()), observed).sort(
    (a, b) => Number(isSymptom(a)) - Number(isSymptom(b)),
  );
  if (faults.some((each) => !isSymptom(each))) return distinctFindings(faults);
  const hosts = [...new Set(participants.map(({ on }) => environmentHost(context, on)))];
  const settingFaultsByHost = await Promise.all(
    hosts.map(({ session }) =>
      incompatibleSettingsOn(session, engineSettingsThatBreakLab(check.lab)),
    ),
  );
  const settingFaults = settingFaultsByHost.flat();
  if (settingFaults.length > 0) return distinctFindings([...settingFaults, ...faults]);
  const gossip = await gossipFaults(hosts);
  if (gossip.length > 0) return distinctFindings([...gossip, ...faults]);
  const rest = await Promise.all(
    objectsOf(context, check.lab).map((each) => objectFaults(context, each)),
  );
  return distinctFindings([...rest.flat(), ...faults]);
}

const objectsOf = ({ outputs: { topology } }: EnvironmentContext, lab: string): ObjectRef[] =>
  topology.nodes
    .filter((node) => node.lab === lab && node.in !== undefined)
    .filter(({ kind }) => ["container", "namespace", "network"].includes(kind))
    .map(({ kind, name, id }) => ({ kind, name, on: hostOf(id) }));

/**
 * Returns the faults that only certain kinds of check have, and that inspecting a single container,
 * network or namespace would miss. Examples are a port conflict, or a fault that only etcd or the
 * swarm's managers know about.
 */
async function kindSpecificFaults(context: EnvironmentContext, check: Check): Promise<Finding[]> {
  switch (check.kind) {
    case "http":
    case "counts":
    case "tcp": {
      if (check.kind === "http" && check.isPublished) return [];
      const { from = "host", to, port } = check;
      const host = environmentHost(context, hostOfSource(from));
      const holder = "address" in to ? to.of : undefined;
      if (holder === undefined) return isHost(from) ? portFaults(context, host, port) : [];
      return check.kind === "tcp" && check.expect === "closed"
        ? findingsOrSkipped(host, listenerFaults(host, holder, port))
        : [];
    }
    case "reach":
      return check.expect === "blocked"
        ? findingsOrSkipped(
            environmentHost(context, check.from.on),
            isolationFaults(context, check),
          )
        : [];
    case "published": {
      const ports = check.expect.map((each) => Number(/:(\d+)->/.exec(each)?.[1]));
      const host = environmentHost(context, check.on);
      return (await Promise.all(ports.map((port) => portFaults(context, host, port)))).flat();
    }
    case "interface":
      return check.expect.state === "absent"
        ? extraInterface(context, check.at, check.interface)
        : [];
    case "stored":
      return storedFaults(context, environmentHost(context, check.on), check.network);
    case "swarmNodes":
      return swarmNodeFaults(context, Object.keys(check.expect));
    case "swarmService": {
      const { on, service, expect } = check;
      const faults = [serviceFaults(context, environmentHost(context, on), service, expect.length)];
      return (await Promise.all([...faults, swarmNodeFaults(context, expect)])).flat();
    }
    default:
      return [];
  }
}

/**
 * Returns the reasons why a connection that should be blocked gets through. Omits a network that
 * was connected to a container by hand, because the diagnosis of that container already reports the
 * network, with a fix.
 */
async function isolationFaults(
  context: EnvironmentContext,
  check: CheckOf<"reach">,
): Promise<Finding[]> {
  const { breaches } = await probeReach(check, (on) => environmentHost(context, on).session);
  const isDeclared = (network: string) =>
    [check.from, check.to].every((end) => {
      if ("address" in end) return false;
      // The diagnosis of a container that runs with `--network container:ID` does not cover the
      // networks of the shared namespace. Nothing else would report a network that lets the blocked
      // connection through, so report the network here.
      if (end.owner) return true;
      const expected = expectedContainerOf(context.outputs.topology, end.container, end.on);
      return expected?.networks.includes(network);
    });
  return breaches
    .filter(({ network }) => network === undefined || isDeclared(network))
    .map(({ id, what, fix }) => problem(id, what, fix));
}

async function extraInterface(
  context: EnvironmentContext,
  at: Source,
  name: string,
): Promise<Finding[]> {
  const host = environmentHost(context, hostOfSource(at));
  const interfaces = observe(host.session).interfaces();
  return findingsOrSkipped(
    host,
    interfaces.then((all) => foreignInterfaces(host.name, [name], all)),
  );
}
