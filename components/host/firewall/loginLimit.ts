import { isIPv4 } from "node:net";
import { type Finding, problem, warning } from "../../internal/util/finding.ts";
import { managerOf, managerOfRule, openPortCaution, openPortCommand } from "./managers.ts";
import { reachableInputRules } from "./reach.ts";
import type { Firewall, Rule } from "./rules.ts";

/**
 * The addresses and port of an SSH connection as the SSH server sees them, after any NAT or jump
 * host.
 */
export interface SshConnection {
  readonly client: string;
  readonly server: string;
  readonly port: string;
}

/** Parses the variable SSH_CONNECTION (ssh(1)). Returns undefined unless the connection is IPv4. */
export function parseSshConnection(text: string): SshConnection | undefined {
  const [client = "", , server = "", port = ""] = text.split(" ");
  const isValid = isIPv4(client) && isIPv4(server) && /^\d+$/.test(port);
  return isValid ? { client, server, port } : undefined;
}

/**
 * True if a firewall rule rate-limits connections to a port, as the rule created by `ufw limit`
 * does.
 */
export const isRateLimit = ({ text, target, conditions }: Rule): boolean =>
  /--hitcount |--limit |--hashlimit-/.test(text) &&
  !["", "LOG", "NFLOG"].includes(target) &&
  conditions.some(({ of }) => of === "port");

/**
 * Returns a finding if the firewall rate-limits this SSH connection. A Pulumi update can neither
 * stay below such a limit nor wait for the limit to reset: the command provider opens a connection
 * for each step, and retries so often that the refused attempts keep the limit exceeded.
 */
export function loginLimit(
  firewall: Firewall,
  { client, server, port }: SshConnection,
): Finding | undefined {
  const packets = { protocol: ["tcp"], port: [port], source: [client], destination: [server] };
  const reached = reachableInputRules(firewall, packets);
  const limit = reached.find(isRateLimit);
  if (!limit) return undefined;
  const isUfw = managerOfRule(limit) === "ufw";
  // Report a warning instead of a problem if the firewall's SSH rate limit might be harmless. A
  // rule may exempt the interface that the SSH connection arrives on, which is unknown, and a limit
  // that ufw did not create may be high enough.
  const mayPass = reached.some(
    ({ chain, conditions }) => chain === limit.chain && conditions.some(({ of }) => of === "in"),
  );
  const what = isUfw
    ? `ufw limit refuses the sixth SSH connection from ${client} within 30 s`
    : `the firewall limits the rate of SSH connections from ${client}: ${limit.text}`;
  const service = `tcp/${port}`;
  const createFinding = isUfw && !mayPass ? problem : warning;
  return createFinding("ssh-limit", what, {
    why: "Pulumi opens a connection for each step, so an update can fail with `connection refused`",
    fix: String(openPortCommand(managerOf(firewall), service, [client])),
    caution: openPortCaution(managerOf(firewall)),
  });
}
