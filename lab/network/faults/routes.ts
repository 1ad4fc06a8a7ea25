import { type Finding, problem, sh } from "../../../components/internal/index.ts";
import type { VethLink } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";

/**
 * Reports permanent ARP entries in a network namespace; no lab creates such entries. `enter` is the
 * command prefix that enters the namespace.
 */
export async function neighbourFaults(
  { session }: ObservedHost,
  name: string,
  enter: readonly string[],
): Promise<Finding[]> {
  const printed = await session.readOrUndefined([
    ...enter,
    "ip",
    "-4",
    "neigh",
    "show",
    "nud",
    "permanent",
  ]);
  return [...(printed ?? "").matchAll(/^([\d.]+) dev (\S+) lladdr (\S+)/gm)].map(
    ([, address = "", device = "", mac]) => {
      const what = `${name} has a permanent ARP entry: it sends to ${mac}, whoever has ${address}`;
      return problem("neighbour-fixed", what, sh`${enter} ip neigh del ${address} dev ${device}`);
    },
  );
}

/** Reports a container that is on a non-internal bridge network but has no default route. */
export async function routeFaults(
  { session }: ObservedHost,
  name: string,
  enter: readonly string[],
  cables: readonly VethLink[],
): Promise<Finding[]> {
  const gateway = cables.find(({ network }) => network?.driver === "bridge" && !network.internal)
    ?.network?.gateway;
  if (
    gateway === undefined ||
    (await session.readOrUndefined([...enter, "ip", "route", "show", "default"])) !== ""
  )
    return [];
  const what = `the container ${name} has no default route, so it reaches only its own subnet`;
  return [problem("route-missing", what, sh`${enter} ip route add default via ${gateway}`)];
}
