import { ProbeError } from "./probeError.ts";
import type { HostSession } from "./session.ts";

/**
 * Returns the route of packets to an address, in the format of ip-route(8); undefined if there is
 * none.
 */
export async function routeTo(session: HostSession, address: string): Promise<string | undefined> {
  const { ok, text } = await session.outcome(["ip", "-o", "route", "get", address]);
  if (ok) return text.replace(/ uid.*| *\\.*$/g, "").trim();
  if (text.startsWith("RTNETLINK answers:")) return undefined;
  throw new ProbeError(`the route to ${address} could not be looked up: ip route failed`);
}

/** Returns the default route of a host; undefined if there is none. */
export const defaultRoute = async (session: HostSession): Promise<string | undefined> =>
  (await session.readOrUndefined(["ip", "-o", "route", "show", "default"])) || undefined;

/**
 * Returns the routes of a host, or of the network namespace that `enter` enters. Throws a
 * ProbeError if it does not list them.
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
