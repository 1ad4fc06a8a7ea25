import { isAddress } from "../../components/lib/cidr.ts";
import { hostOf } from "../../stacks/topology/nodeId.ts";
import type { Source, Target } from "../checks/fields.ts";
import { type Check, participantsOf } from "../checks/kinds.ts";
import { endOf } from "../checks/participants.ts";
import { settingsThatSpoil, unfitOn } from "../observe/engineVerdicts.ts";
import { distinct, type Finding } from "../observe/finding.ts";
import { observe } from "../observe/observe.ts";
import { type Context, environmentHost, namesOf } from "./context.ts";
import { foreignInterfaces } from "./foreign.ts";
import { gossipFaults, memberFaults, storedFaults, withoutWaitingEngines } from "./host.ts";
import { type Named, objectFaults } from "./object.ts";
import { firewallFaults, hostPortFaults, listenerFaults, type Traffic } from "./packet.ts";
import { portFaults } from "./port.ts";
import { serviceFaults, swarmNodeFaults } from "./swarm.ts";
import { judged } from "./unseen.ts";

/** Faults that make a check fail: those of the objects that it is about, and else those of the rest of its lab. */
export async function causesOf(context: Context, check: Check): Promise<Finding[]> {
  const participants = participantsOf(check);
  const named = participants.filter((each) => each.kind === "host");
  const found = await Promise.all([
    ...participants.map((each) => objectFaults(context, each)),
    ...named.map(({ on }) => memberFaults(context, environmentHost(context, on))),
    betweenFaults(context, check),
    hostPortFaults(context, check.lab),
  ]);
  // What could not be seen on a host that answers is no cause either.
  const isSymptom = ({ id, level }: Finding) => level === "warning" || id === "unseen";
  const faults = withoutWaitingEngines(found.flat()).sort((a, b) => Number(isSymptom(a)) - Number(isSymptom(b)));
  if (faults.some((each) => !isSymptom(each))) return distinct(faults);
  const hosts = [...new Set(participants.map(({ on }) => environmentHost(context, on)))];
  const unfit = (await Promise.all(hosts.map(({ session }) => unfitOn(session, settingsThatSpoil(check.lab))))).flat();
  if (unfit.length > 0) return distinct([...unfit, ...faults]);
  const gossip = await gossipFaults(hosts);
  if (gossip.length > 0) return distinct([...gossip, ...faults]);
  const rest = await Promise.all(objectsOf(context, check.lab).map((each) => objectFaults(context, each)));
  return distinct([...rest.flat(), ...faults]);
}

const objectsOf = ({ outputs: { topology } }: Context, lab: string): Named[] =>
  topology.nodes
    .filter((node) => node.lab === lab && node.in !== undefined)
    .filter(({ kind }) => ["container", "namespace", "network"].includes(kind))
    .map(({ kind, name, id }) => ({ kind, name, on: hostOf(id) }));

/** Faults that belong to none of the objects: on the way of packets, or known to a cluster alone. */
async function betweenFaults(context: Context, check: Check): Promise<Finding[]> {
  switch (check.kind) {
    case "ping":
      return packetFaults(context, check, {
        protocol: "icmp",
        failure: check.expect === "silence" ? "arrived" : "lost",
      });
    case "http":
    case "counts":
      return packetFaults(context, { from: "host", ...check }, { protocol: "tcp", failure: "lost" });
    case "tcp": {
      const { from, to, port, expect } = check;
      const isClosed = expect === "closed";
      const found = await packetFaults(context, check, { protocol: "tcp", failure: isClosed ? "arrived" : "lost" });
      const holder = isClosed && "address" in to ? to.of : undefined;
      return holder === undefined
        ? found
        : [...found, ...(await listenerFaults(hostOfSource(context, from), holder, port))];
    }
    case "published": {
      const ports = check.expect.map((each) => Number(/:(\d+)->/.exec(each)?.[1]));
      return (await Promise.all(ports.map((port) => portFaults(context, port)))).flat();
    }
    case "interface":
      return check.expect.state === "absent" ? extraInterface(context, check.at, check.interface) : [];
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

const hostOfSource = (context: Context, from: Source) =>
  environmentHost(context, typeof from === "object" && "on" in from ? from.on : undefined);

/** What blocks packets or lets unwanted ones through: firewall rules, and faults of the published port. */
async function packetFaults(
  context: Context,
  { from, to, port }: { readonly from: Source; readonly to: Target; readonly port?: number },
  kind: Pick<Traffic, "protocol" | "failure">,
): Promise<Finding[]> {
  const host = hostOfSource(context, from);
  const containers = [...endOf(from), ...endOf(to)]
    .filter((each) => each.kind === "container" && each.on === host.on)
    .map(({ name }) => name);
  const address = "address" in to ? to : undefined;
  const addresses = address && isAddress(address.address) ? [address.address] : [];
  // A name is that of a container.
  if (address && addresses.length === 0) containers.push(...namesOf(context, address.address));
  const own = from === "host" || "gateway" in to;
  const found = await Promise.all([
    firewallFaults(host, { containers, addresses, port, own, ...kind }),
    from === "host" && address?.of === undefined && port !== undefined ? portFaults(context, port) : [],
  ]);
  return found.flat();
}

async function extraInterface(context: Context, at: Source, name: string): Promise<Finding[]> {
  const host = environmentHost(context, typeof at === "object" && "host" in at ? at.host : undefined);
  const interfaces = observe(host.session).interfaces();
  return judged(
    host,
    interfaces.then((all) => foreignInterfaces(host.name, [name], all)),
  );
}
