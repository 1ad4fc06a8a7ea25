import { isIPv6 } from "node:net";
import {
  bracketedIpv6,
  type Finding,
  markAsPlaced,
  problem,
  sh,
} from "../../../../components/internal/index.ts";
import { type Netns, readIn, sysctlIn } from "../../../hosts/netns.ts";
import type { Flow } from "../../trace/path.ts";
import { sysctlAdvice } from "../lasting.ts";

/** Linux's default of ip_local_port_range. */
const USUAL = { first: 32768, last: 60999 };

/**
 * Reports a sender that has no source port left for its target. Call this only after the kernel has
 * refused to assign an address, which also happens if the sender lacks an address of that family.
 */
export async function usedUpSourcePorts(from: Netns, flow: Flow): Promise<Finding[]> {
  const { destination, port } = flow;
  const target = `${isIPv6(destination) ? bracketedIpv6(destination) : destination}:${port}`;
  const [range, listed] = await Promise.all([
    sysctlIn(from, "ip_local_port_range"),
    readIn(from, "ss", "--tcp", "--all", "--numeric", "--no-header", "dst", target),
  ]);
  const [first, last] = range?.split(/\s+/).map(Number) ?? [];
  const sockets = listed?.split("\n").filter(Boolean) ?? [];
  if (!first || !last || sockets.length === 0) return [];

  const size = last - first + 1;
  const waiting = sockets.filter((socket) => socket.startsWith("TIME-WAIT")).length;
  const what =
    `${from.name} has used up its ${size} source ports, ${first} to ${last}: ` +
    `${sockets.length} connections to ${target} hold a port, and ${waiting} of them are in TIME_WAIT`;
  const fault = (advice: Parameters<typeof problem>[2]) => [problem("source-ports", what, advice)];
  if (size < USUAL.last - USUAL.first)
    return fault(
      sysctlAdvice(from, "net.ipv4.ip_local_port_range", `${USUAL.first} ${USUAL.last}`),
    );
  if (waiting > sockets.length / 2 && (await sysctlIn(from, "tcp_tw_reuse")) !== "1")
    return fault(sysctlAdvice(from, "net.ipv4.tcp_tw_reuse", "1"));
  return fault(markAsPlaced(sh`make the client reuse its connections, as a pool does`));
}
