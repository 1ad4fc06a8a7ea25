import type { Source } from "../../../../stacks/checks/fields.ts";
import { PATIENCE_SEC } from "../../../hosts/ping.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import { probeTcp, type TcpAnswer } from "../../../hosts/probeTcp.ts";
import type { HostSessions } from "../../../hosts/session.ts";
import { addressOf, NOT_RUN, runFrom } from "../from.ts";
import { checkKind } from "../kind.ts";

export default checkKind("tcp", {
  how: "a TCP connection is opened: open, refused (the host is up, the port is closed) or silent (nothing comes back)",
  mayBe: "a service that is stopped, listens elsewhere or is unreachable",
  async probe({ from, to, port, expect }, sessions) {
    const address = await addressOf(sessions, to);
    const state = await probeTcpFrom(sessions, from, address, port);
    return { passed: (state === "open") === (expect === "open"), actual: `${address}:${port} ${state}` };
  },
});

/**
 * Same as {@link probeTcp} from any place. Others than this host use bash, whose redirections open connections (bash(1), REDIRECTION).
 */
export async function probeTcpFrom(
  sessions: HostSessions,
  from: Source,
  host: string,
  port: number,
): Promise<TcpAnswer> {
  if (from === "host") return probeTcp(host, port, PATIENCE_SEC);
  const script = `timeout ${PATIENCE_SEC} bash --norc -c '</dev/tcp/$0/$1' "$0" "$1" 2>/dev/null; echo $?`;
  const code = await runFrom(sessions, from, ["sh", "-c", script, host, String(port)]);
  if (code === undefined || NOT_RUN.includes(code)) throw new ProbeError("cannot run bash there");
  return code === "0" ? "open" : code === "124" ? "silent" : "refused";
}
