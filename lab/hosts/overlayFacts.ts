import * as z from "zod";
import { parseInterfaces } from "./interfaces.ts";
import { ProbeError } from "./probeError.ts";
import { readJson } from "./readJson.ts";
import type { HostSession } from "./session.ts";
import { FdbEntry, Neighbour } from "./tables.ts";

/**
 * A host's view of an overlay network: how its packets travel, and which host each address is on.
 */
export interface OverlayFacts {
  /** VXLAN network identifier of the network (RFC 7348). */
  readonly vni: number;
  readonly mtu: number;
  /** Forwarding entries: MAC address of a container, and address of its host. */
  readonly fdb: readonly { readonly mac: string; readonly host: string }[];
  /** Neighbour entries: address of a container, and its MAC address. */
  readonly neighbours: readonly { readonly address: string; readonly mac: string }[];
}

/**
 * The command that runs a sh script in which `inside` enters the namespace that the engine keeps
 * for an overlay network, whose name begins with a number. `words` are the script's arguments `$1`
 * and so on. It fails if no container of the network runs.
 */
export const inOverlay = (
  networkId: string,
  script: string,
  ...words: readonly string[]
): string[] => {
  const enter = `at=$(ls -d /var/run/docker/netns/*-"$0") || exit 1
    inside() { nsenter --net="$at" "$@"; echo; }`;
  return ["sh", "-c", `${enter}\n${script}`, networkId.slice(0, 10), ...words];
};

/**
 * Inspects the namespace that the engine keeps for the network; undefined if no container of it
 * runs.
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
      "[ ! -e /var/run/docker/netns ] || ls /var/run/docker/netns",
    ]);
    if (all?.includes(networkId.slice(0, 10)) === false) return undefined;
    throw new ProbeError("the network namespace of the overlay network could not be inspected");
  }
  const [links, fdb, neighbours] = printed.split("\n").filter((line) => line !== "");
  if (links === undefined || fdb === undefined) return undefined;
  const { mtu, vni } = parseInterfaces(links, "ip link")[0]?.link ?? {};
  if (mtu === undefined || vni === undefined) return undefined;
  return {
    vni,
    mtu,
    fdb: readJson(z.array(FdbEntry), fdb, "bridge fdb").flatMap(({ mac, dst }) =>
      dst === undefined ? [] : [{ mac, host: dst }],
    ),
    neighbours: readJson(z.array(Neighbour), neighbours ?? "[]", "ip neigh").flatMap(
      ({ dst, lladdr }) => (lladdr === undefined ? [] : [{ address: dst, mac: lladdr }]),
    ),
  };
}

/** The command that enters that namespace; undefined if there is none. */
export async function netnsExecOfOverlay(
  session: HostSession,
  networkId: string,
): Promise<readonly [string, string] | undefined> {
  const file = await session.readOrUndefined(inOverlay(networkId, 'echo "$at"'));
  return file ? ["nsenter", `--net=${file}`] : undefined;
}

/** What VXLAN puts before a packet, in bytes (RFC 7348). */
export const VXLAN_BYTES = 50;
