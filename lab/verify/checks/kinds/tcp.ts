import {
  connectCommand,
  type Outcome,
  outcomeIn,
} from "../../../../components/reachability/index.ts";
import type { Source } from "../../../../stacks/checks/fields.ts";
import { PATIENCE_SEC } from "../../../hosts/ping.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import { probeTcp } from "../../../hosts/probeTcp.ts";
import type { HostSessions } from "../../../hosts/session.ts";
import { addressOf, commandOutcomeFrom } from "../from.ts";
import { checkKind } from "../kind.ts";

export default checkKind("tcp", {
  how:
    "a TCP connection is opened: " +
    "open, refused (the host is up, the port is closed) or silent (nothing comes back)",
  mayBe: "a service that is stopped, listens elsewhere or is unreachable",
  async probe({ from, to, port, expect }, sessions) {
    const address = await addressOf(sessions, to);
    const state = await probeTcpFrom(sessions, from, address, port);
    return {
      passed: (state === "open") === (expect === "open"),
      actual: `${address}:${port} ${state}`,
    };
  },
});

/**
 * Tests a TCP port as {@link probeTcp} does, but from any host, container or network namespace.
 * Throws a ProbeError if the probe cannot be run from that source.
 */
export async function probeTcpFrom(
  sessions: HostSessions,
  from: Source,
  address: string,
  port: number,
): Promise<Outcome> {
  if (from === "host") return probeTcp(address, port, PATIENCE_SEC);
  const endpoint = { address, port };
  const { text } = await commandOutcomeFrom(sessions, from, connectCommand("tcp", [endpoint]));
  try {
    return outcomeIn(text, "tcp", endpoint);
  } catch (error) {
    throw new ProbeError((error as Error).message);
  }
}
