import { askIn } from "../../host/access/askIn.ts";
import { encryptionGuess, hostInWords, sourceRouteFinding } from "../../host/path/findings.ts";
import { USES } from "../../host/path/hostPorts.ts";
import {
  type PathEnd,
  pathMtuOf,
  portFaults,
  portFaultsBothWays,
  sourceAddressOf,
} from "../../host/path/testPath.ts";
import { isLab } from "../../internal/pulumi/commandLines.ts";
import { readScript } from "../../internal/shell/scriptText.ts";
import { isAddress } from "../../internal/util/cidr.ts";
import { type Finding, problem } from "../../internal/util/finding.ts";
import { PORTS } from "../../internal/util/ports.ts";
import { sessionOnHost } from "../connect/ask.ts";
import { sshHostNamed } from "../connect/names.ts";
import type { Surroundings } from "./surroundings.ts";

// Finds out why the hosts of an overlay do not reach each other. Only reads, and sends packets.

const ADDRESSES = readScript(new URL("pathEnd.sh", import.meta.url));

/**
 * Why a path is tested: an overlay is about to use the path, a service has failed, or an overlay has
 * lost packets although no port was found to be closed.
 */
export type Occasion = "new overlay" | "failed service" | "lost" | "lost encrypted" | "large lost";

/** A node at the address for the swarm's own traffic, and at the address for VXLAN. */
interface Node {
  readonly control: PathEnd;
  readonly data: PathEnd;
}

/** Returns no finding if the probes prove nothing. */
export async function faultsBetween(
  surroundings: Surroundings,
  hosts: readonly [string, string],
  occasion: Occasion,
): Promise<Finding[]> {
  const [first, second] = await Promise.all(hosts.map((host) => nodeOf(surroundings, host)));
  if (!first || !second) return [];
  if (occasion === "large lost") return mtuFaults(first.data, second.data);
  if (occasion === "lost" || occasion === "lost encrypted") {
    const faults = [
      ...(await sourceFaults(first.data, second.data)),
      ...(await sourceFaults(second.data, first.data)),
    ];
    return faults.length > 0 || occasion === "lost"
      ? faults
      : [encryptionGuess(first.data, second.data)];
  }
  const found = await Promise.all([
    udpFaults(surroundings, first, second),
    portFaultsBothWays(first.control, second.control, {
      port: `tcp/${PORTS.gossip}`,
      use: USES.gossip,
    }),
    // A container needs a manager only to join an overlay.
    occasion === "new overlay" ? managerFaults(surroundings, [first, second]) : [],
  ]);
  return found.flat();
}

/** Tests one port at a time, because a kernel counts the datagrams of all ports together. */
async function udpFaults(
  surroundings: Surroundings,
  first: Node,
  second: Node,
): Promise<Finding[]> {
  const [ofGossip, dataPort] = await Promise.all([
    portFaultsBothWays(first.control, second.control, {
      port: `udp/${PORTS.gossip}`,
      use: USES.gossip,
    }),
    dataPortOf(surroundings),
  ]);
  if (dataPort === undefined) return ofGossip;
  return [
    ...(await portFaultsBothWays(first.data, second.data, {
      port: `udp/${dataPort}`,
      use: USES.vxlan,
    })),
    ...ofGossip,
  ];
}

async function nodeOf(surroundings: Surroundings, name: string): Promise<Node | undefined> {
  const run = await runnerOn(surroundings, name);
  const [address = "", dataAddress = ""] = (await run(ADDRESSES))?.split(" ") ?? [];
  if (!isAddress(address) || !isAddress(dataAddress)) return undefined;
  return { control: { name, address, run }, data: { name, address: dataAddress, run } };
}

async function runnerOn({ context }: Surroundings, name: string): Promise<PathEnd["run"]> {
  const host = sshHostNamed(context.args, name);
  const shell = (await sessionOnHost(context.component, host))?.shell(host.sudo);
  return async (script) => {
    const said = shell && (await askIn(shell, script));
    return said instanceof Error ? undefined : said;
  };
}

async function dataPortOf(surroundings: Surroundings): Promise<number | undefined> {
  const { swarm } = surroundings.connected;
  const run = swarm && (await runnerOn(surroundings, swarm.manager));
  const printed = (await run?.("docker info --format {{.Swarm.Cluster.DataPathPort}}")) ?? "";
  return /^\d+$/.test(printed) ? Number(printed) || PORTS.vxlan : undefined;
}

async function managerFaults(
  surroundings: Surroundings,
  nodes: readonly Node[],
): Promise<Finding[]> {
  const name = surroundings.connected.swarm?.manager;
  const manager = name === undefined ? undefined : await nodeOf(surroundings, name);
  if (!manager) return [];
  const needed = { port: `tcp/${PORTS.managers}`, use: USES.managers };
  const others = nodes.filter(({ control }) => control.name !== name);
  const found = others.map(({ control }) => portFaults(control, manager.control, needed));
  return (await Promise.all(found)).flat();
}

async function mtuFaults(from: PathEnd, to: PathEnd): Promise<Finding[]> {
  const mtu = await pathMtuOf(from, to);
  const path = `the path from ${hostInWords(from)} to ${hostInWords(to)}`;
  if (mtu === undefined)
    return [
      problem("mtu", `${path} loses large packets`, `${mtuAdvice("MTU")}, with the path's MTU`),
    ];
  return [problem("mtu", `${path} has the MTU ${mtu}`, mtuAdvice(mtu))];
}

export const mtuAdvice = (mtu: number | "MTU", isInLab = isLab()): string =>
  isInLab ? `set dockernet:swarm.mtu: ${mtu}` : `set overlayMtu: ${mtu}`;

async function sourceFaults(from: PathEnd, to: PathEnd): Promise<Finding[]> {
  const source = await sourceAddressOf(from, to);
  if (source === undefined || source === from.address) return [];
  const what = `${from.name} sends to ${hostInWords(to)} from ${source}, not from its data address ${from.address}`;
  return [sourceRouteFinding(from, [to], { what, why: "the other host expects the data address" })];
}
