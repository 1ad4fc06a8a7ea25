import { ProbeError } from "./probeError.ts";
import type { HostSession } from "./session.ts";

/**
 * Returns the route that a host uses to reach an address, as printed by ip-route(8). Returns
 * undefined if the host has no route to the address.
 */
export async function routeTo(session: HostSession, address: string): Promise<string | undefined> {
  const { ok, text } = await session.outcome(["ip", "-o", "route", "get", address]);
  if (ok) return text.replace(/ uid.*| *\\.*$/g, "").trim();
  if (text.startsWith("RTNETLINK answers:")) return undefined;
  throw new ProbeError(`the route to ${address} could not be looked up: ip route failed`);
}

/**
 * Returns a host's default route, or undefined if the host has no default route or the routes
 * cannot be read.
 */
export const defaultRoute = async (session: HostSession): Promise<string | undefined> =>
  (await session.readOrUndefined(["ip", "-o", "route", "show", "default"])) || undefined;

/**
 * Lists the routes of a host, or of the network namespace that the command prefix `enter` enters.
 * Throws a ProbeError if `ip route` fails.
 */
export async function routesOf(
  session: HostSession,
  enter: readonly string[] = [],
): Promise<string[]> {
  const printed = await session.readOrUndefined([...enter, "ip", "-o", "route", "show"]);
  if (printed === undefined)
    throw new ProbeError("the routes could not be listed: ip route failed");
  return printed.split("\n").filter((line) => line !== "");
}
