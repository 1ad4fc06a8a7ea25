import * as z from "zod";
import { parseInterfaces } from "./interfaces.ts";
import { ProbeError } from "./probeError.ts";
import { readJson } from "./readJson.ts";
import type { HostSession } from "./session.ts";
import { FdbEntry, Neighbour } from "./tables.ts";

/**
 * One host's view of an overlay network: the VXLAN tunnel's settings, and the tables that map each
 * container address to a host.
 */
export interface OverlayFacts {
  /** VXLAN network identifier of the network (RFC 7348). */
  readonly vni: number;
  readonly mtu: number;
  /**
   * The VXLAN forwarding table. Each entry maps a container's MAC address to the IP address of the
   * container's host.
   */
  readonly fdb: readonly { readonly mac: string; readonly host: string }[];
  /**
   * The neighbour (ARP) table. Each entry maps a container's IP address to the container's MAC
   * address.
   */
  readonly neighbours: readonly { readonly address: string; readonly mac: string }[];
}

/**
 * Returns a command that runs a sh script with a helper function, `inside COMMAND`, which runs
 * COMMAND in the network namespace of an overlay network. The namespace's file is `NUMBER-SHORT_ID`,
 * or `overlay/0-ID` from Docker 29.10 on. `words` become the script's arguments `$1`, `$2` and so
 * on. The command fails if no container on the network is running on the host.
 */
export const inOverlay = (
  networkId: string,
  script: string,
  ...words: readonly string[]
): string[] => {
  const enter = `at=$(find /var/run/docker/netns -name "*-$0*")
    [ -n "$at" ] || exit 1
    inside() { nsenter --net="$at" "$@"; echo; }`;
  return ["sh", "-c", `${enter}\n${script}`, networkId.slice(0, 10), ...words];
};

/**
 * Inspects the network namespace that the engine creates for an overlay network. Returns undefined
 * if no container on that network is running on the host.
 */
export async function overlayFacts(
  session: HostSession,
  networkId: string,
): Promise<OverlayFacts | undefined> {
  const script =
    "inside ip -d -j link show type vxlan; inside bridge -j fdb show dev vxlan0; inside ip -j neigh show dev vxlan0";
  const printed = await session.readOrUndefined(inOverlay(networkId, script));
  if (printed === undefined) {
    const all = await session.readOrUndefined([
      "sh",
      "-c",
      "[ ! -e /var/run/docker/netns ] || ls -R /var/run/docker/netns",
    ]);
    if (all?.includes(networkId.slice(0, 10)) === false) return undefined;
    throw new ProbeError("the network namespace of the overlay network could not be inspected");
  }
  const [links, fdb, neighbours] = printed.split("\n").filter((line) => line !== "");
  if (links === undefined || fdb === undefined) return undefined;
  const { mtu, vni } = parseInterfaces(links, "ip link")[0]?.link ?? {};
  if (mtu === undefined || vni === undefined) return undefined;
  const fdbEntries = readJson(z.array(FdbEntry), fdb, "bridge fdb");
  const neighbourEntries = readJson(z.array(Neighbour), neighbours ?? "[]", "ip neigh");
  const remoteMacs: { mac: string; host: string }[] = [];
  for (const { mac, dst } of fdbEntries) {
    if (dst !== undefined) remoteMacs.push({ mac, host: dst });
  }
  const resolvedNeighbours: { address: string; mac: string }[] = [];
  for (const { dst, lladdr } of neighbourEntries) {
    if (lladdr !== undefined) resolvedNeighbours.push({ address: dst, mac: lladdr });
  }
  return { vni, mtu, fdb: remoteMacs, neighbours: resolvedNeighbours };
}

/**
 * Returns the command prefix that enters an overlay network's namespace, or undefined if the
 * namespace does not exist on the host.
 */
export async function netnsExecOfOverlay(
  session: HostSession,
  networkId: string,
): Promise<readonly [string, string] | undefined> {
  const file = await session.readOrUndefined(inOverlay(networkId, 'echo "$at"'));
  return file ? ["nsenter", `--net=${file}`] : undefined;
}

/** The bytes of headers that VXLAN encapsulation adds to each packet (RFC 7348). */
export const VXLAN_BYTES = 50;
