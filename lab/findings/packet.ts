import { hostId } from "../../stacks/topology/nodeId.ts";
import { distinct, type Finding, onHost, problem } from "../observe/finding.ts";
import { type Failure, foreignRules } from "../observe/firewall/foreignRules.ts";
import { peerFaults } from "../observe/firewall/peers.ts";
import { between } from "../observe/firewall/ways.ts";
import { HOST_PORTS, isClusterLab } from "../observe/hostPorts.ts";
import { isOnParent } from "../observe/interfaces.ts";
import { listeners } from "../observe/listeners.ts";
import { netnsExecOfProcess } from "../observe/netnsExec.ts";
import { type Host, hasAddress, observe } from "../observe/observe.ts";
import type { Context } from "./context.ts";
import { judged } from "./unseen.ts";

/** Packets between containers of a host, or between them and other addresses. */
export interface Traffic {
  readonly containers: readonly string[];
  readonly addresses: readonly string[];
  /** @default - any */
  readonly protocol?: "icmp" | "tcp" | "udp" | undefined;
  readonly port?: number | undefined;
  /** How they fail. */
  readonly failure: Failure;
  /** Whether the host itself is one of the ends. */
  readonly own: boolean;
}

/** Returns the firewall rules that are not Docker's and may interfere with packets. */
export const firewallFaults = (host: Host, traffic: Traffic): Promise<Finding[]> =>
  judged(host, ruleFaults(host, traffic));

async function ruleFaults({ session, on }: Host, traffic: Traffic): Promise<Finding[]> {
  const seen = observe(session);
  const { containers: names, addresses, protocol, port, failure, own } = traffic;
  const [firewall, networks, containers] = [await seen.firewall(), await seen.networks(), await seen.containers()];
  if (!firewall) return [];
  const ends = names.flatMap((name) => Object.entries(containers.get(name)?.addresses ?? {}));
  // Frames that leave through a network's parent bypass the host's firewall.
  if (ends.some(([network]) => isOnParent(networks.get(network)?.driver))) return [];
  const bridges = ends.flatMap(([network]) => networks.get(network)?.bridge ?? []);
  const cables = (await seen.interfaces()).filter((each) => each.addresses.length > 0).map(({ name }) => name);
  const all = [...addresses, ...ends.map(([, address]) => address).filter((each) => each !== "")];
  const kind = { protocol: protocol && [protocol], port: port === undefined ? undefined : [String(port)] };
  // Packets that are not for a container may leave through any interface that has an address.
  const others = addresses.length > 0 ? cables : [];
  return onHost(on, foreignRules(firewall, { ...between(all, bridges, others), ...kind }, failure, own));
}

/** Returns the listeners on a port that should be closed, in the namespace of a container's processes. */
export async function listenerFaults({ session }: Host, name: string, port: number): Promise<Finding[]> {
  const top = (await session.read(["docker", "top", name, "-o", "pid"])) ?? "";
  const pids = top.split("\n").filter((line) => /^\d+$/.test(line.trim()));
  const found = await Promise.all(pids.map((pid) => listeners(session, port, netnsExecOfProcess(Number(pid)))));
  return [...new Set(found.flat())].map((program) => {
    const what = `${program} listens on port ${port}, where the lab expects no listener`;
    return problem("port-listener", what, `docker restart ${name}`);
  });
}

/** What the firewalls of a lab's hosts block between them. It asks no engine, which hangs while its cluster store has no quorum. */
export async function hostPortFaults({ outputs, hosts }: Context, lab: string): Promise<Finding[]> {
  if (!isClusterLab(lab)) return [];
  const addressOf = (on: string | undefined) =>
    outputs.topology.nodes.find(({ id }) => id === hostId(on))?.facts.address;
  const members = hosts.flatMap((host) => {
    const own = host.on === undefined ? undefined : addressOf(host.on);
    return own === undefined ? [] : { host, own };
  });
  const faultsOn = async ({ session, name, on }: Host, own: string): Promise<Finding[]> => {
    const seen = observe(session);
    const firewall = await seen.firewall();
    if (!firewall) return [];
    const device = (await seen.interfaces()).find((each) => hasAddress(each, own))?.name;
    const peers = members.map((each) => each.own).filter((each) => each !== own);
    const ports = Object.keys(HOST_PORTS[lab]);
    const faults = peers.flatMap((peer) => ports.flatMap((port) => peerFaults(firewall, { own, device, peer, port })));
    return onHost(on, distinct(faults)).map((each) => ({ ...each, what: `on ${name}, ${each.what}` }));
  };
  return (await Promise.all(members.map(({ host, own }) => judged(host, faultsOn(host, own))))).flat();
}
