import { hostOf } from "../../../components/lib/util/nodeId.ts";
import { hostOfSource, isHost, type Source } from "../../../stacks/checks/fields.ts";
import type { Check, CheckOf } from "../../../stacks/checks/kinds.ts";
import { unfitOn } from "../../hosts/engineVerdicts.ts";
import { distinct, type Finding, problem } from "../../hosts/finding.ts";
import { observe } from "../../hosts/observe.ts";
import type { Diagnosis } from "../../network/diagnosis/reach.ts";
import { participantsOf } from "../checks/kinds.ts";
import { probeReach } from "../checks/reachProbe.ts";
import { settingsThatSpoil } from "../declared/labNeeds.ts";
import { type EnvironmentContext, environmentHost } from "./context.ts";
import { expectedOf } from "./expected.ts";
import { foreignInterfaces } from "./foreign.ts";
import { gossipFaults, memberFaults, storedFaults, withoutWaitingEngines } from "./host.ts";
import { type ObjectRef, objectFaults } from "./object.ts";
import { hostPortFaults, listenerFaults } from "./packet.ts";
import { portFaults } from "./port.ts";
import { serviceFaults, swarmNodeFaults } from "./swarm.ts";
import { diagnoseCheck, withObserved } from "./traffic.ts";
import { judged } from "./unseen.ts";

/** Findings that say where something fails, but not why. */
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
 * Faults that make a check fail: those of its packets and its objects, and else those of the rest
 * of its lab.
 */
export async function causesOf(
  context: EnvironmentContext,
  check: Check,
  probed: Promise<Diagnosis> = diagnoseCheck(context, check),
): Promise<Finding[]> {
  const participants = participantsOf(check);
  const named = participants.filter((each) => each.kind === "host");
  const [{ faults: observed }, ...found] = await Promise.all([
    probed,
    ...participants.map((each) => objectFaults(context, each)),
    ...named.map(({ on }) => memberFaults(context, environmentHost(context, on))),
    betweenFaults(context, check),
    hostPortFaults(context, check.lab),
  ]);
  const isSymptom = ({ id, level }: Finding) => level === "warning" || SYMPTOMS.includes(id);
  const faults = withObserved(withoutWaitingEngines(found.flat()), observed).sort(
    (a, b) => Number(isSymptom(a)) - Number(isSymptom(b)),
  );
  if (faults.some((each) => !isSymptom(each))) return distinct(faults);
  const hosts = [...new Set(participants.map(({ on }) => environmentHost(context, on)))];
  const unfit = (
    await Promise.all(hosts.map(({ session }) => unfitOn(session, settingsThatSpoil(check.lab))))
  ).flat();
  if (unfit.length > 0) return distinct([...unfit, ...faults]);
  const gossip = await gossipFaults(hosts);
  if (gossip.length > 0) return distinct([...gossip, ...faults]);
  const rest = await Promise.all(
    objectsOf(context, check.lab).map((each) => objectFaults(context, each)),
  );
  return distinct([...rest.flat(), ...faults]);
}

const objectsOf = ({ outputs: { topology } }: EnvironmentContext, lab: string): ObjectRef[] =>
  topology.nodes
    .filter((node) => node.lab === lab && node.in !== undefined)
    .filter(({ kind }) => ["container", "namespace", "network"].includes(kind))
    .map(({ kind, name, id }) => ({ kind, name, on: hostOf(id) }));

/** Faults that belong to none of the objects: of a port, or known to a cluster alone. */
async function betweenFaults(context: EnvironmentContext, check: Check): Promise<Finding[]> {
  switch (check.kind) {
    case "http":
    case "counts":
    case "tcp": {
      const { from = "host", to, port } = check;
      const host = environmentHost(context, hostOfSource(from));
      const holder = "address" in to ? to.of : undefined;
      if (holder === undefined) return isHost(from) ? portFaults(context, host, port) : [];
      return check.kind === "tcp" && check.expect === "closed"
        ? judged(host, listenerFaults(host, holder, port))
        : [];
    }
    case "reach":
      return check.expect === "blocked"
        ? judged(environmentHost(context, check.from.on), leaks(context, check))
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
 * Why a connection is not blocked. A network that was connected by hand is left to the findings of
 * its container, which have the fix.
 */
async function leaks(context: EnvironmentContext, check: CheckOf<"reach">): Promise<Finding[]> {
  const { breaches } = await probeReach(check, (on) => environmentHost(context, on).session);
  const isDeclared = (network: string) =>
    [check.from, check.to].every((end) => {
      if ("address" in end) return false;
      // The findings of a container do not cover the networks of another container that it has
      // joined.
      if (end.owner) return true;
      return expectedOf(context.outputs.topology, end.container, end.on)?.networks.includes(
        network,
      );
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
  return judged(
    host,
    interfaces.then((all) => foreignInterfaces(host.name, [name], all)),
  );
}
