import * as z from "zod";
import { type Netns, readIn } from "./netns.ts";
import { ProbeError } from "./probeError.ts";
import { readJson } from "./readJson.ts";
import { Route } from "./routeLookup.ts";

// Reads the kernel's neighbour, bridge and routing tables in a network namespace.

export const Neighbour = z.object({
  dst: z.string(),
  dev: z.string().optional(),
  lladdr: z.string().optional(),
  state: z.array(z.string()).default([]),
});
export const FdbEntry = z.object({
  mac: z.string(),
  ifname: z.string().optional(),
  master: z.string().optional(),
  /** For a VXLAN forwarding entry, the IP address of the remote end of the tunnel. */
  dst: z.string().optional(),
  state: z.string().optional(),
});
const BridgePort = z.object({
  ifname: z.string(),
  state: z.string().optional(),
  isolated: z.boolean().default(false),
});

async function listed<T extends z.ZodType>(
  netns: Netns,
  entry: T,
  command: string,
): Promise<z.infer<T>[]> {
  const printed = await readIn(netns, ...command.split(" "));
  if (printed === undefined) throw new ProbeError(`${command} failed in ${netns.name}`);
  return readJson(z.array(entry), printed || "[]", command);
}

/**
 * Returns the resolved ARP entries, except those that the kernel fills with the interface's own MAC
 * address because the interface has no ARP.
 */
export async function neighboursIn(netns: Netns): Promise<z.infer<typeof Neighbour>[]> {
  const entries = await listed(netns, Neighbour, "ip -j -4 neigh show nud all");
  const macOf = (dev: string | undefined) =>
    netns.interfaces.find(({ name }) => name === dev)?.link.mac;
  return entries.filter(
    ({ dev, lladdr, state }) =>
      lladdr !== undefined && !(state.includes("NOARP") && lladdr === macOf(dev)),
  );
}

export const fdbIn = (netns: Netns): Promise<z.infer<typeof FdbEntry>[]> =>
  listed(netns, FdbEntry, "bridge -j fdb show");
export const bridgePortsIn = (netns: Netns): Promise<z.infer<typeof BridgePort>[]> =>
  listed(netns, BridgePort, "bridge -j -d link show");

/**
 * Returns the routes in all routing tables that match an address, including routes that the kernel
 * would not choose.
 */
export const routesCovering = (netns: Netns, address: string): Promise<Route[]> =>
  listed(netns, Route, `ip -j -4 route show table all match ${address}`);
