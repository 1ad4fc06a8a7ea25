import { type Finding, problem, warning } from "../finding.ts";
import { managerOf, managerOfRule, opening } from "./managers.ts";
import { reachIn } from "./reach.ts";
import type { Firewall, Rule } from "./rules.ts";

/** An SSH connection as its server sees it, after any NAT or jump host. */
export interface SshConnection {
  readonly client: string;
  readonly server: string;
  readonly port: string;
}

/** Whether a rule decides on connections to a port by their rate, as that of `ufw limit` does. */
export const isRateLimit = ({ text, target, conditions }: Rule): boolean =>
  /--hitcount |--limit |--hashlimit-/.test(text) &&
  !["", "LOG", "NFLOG"].includes(target) &&
  conditions.some(({ of }) => of === "port");

/**
 * The limit on the rate of such logins, if there is one. An update cannot stay below it, nor wait:
 * the command provider opens a connection for each step, and retries so often that the refused
 * attempts keep the limit exceeded.
 */
export function loginLimit(
  firewall: Firewall,
  { client, server, port }: SshConnection,
): Finding | undefined {
  const packets = { protocol: ["tcp"], port: [port], source: [client], destination: [server] };
  const reached = firewall.chains
    .filter(({ hook }) => hook === "input")
    .flatMap((chain) => [...reachIn(firewall, chain, packets).rules]);
  const limit = reached.find(isRateLimit);
  if (!limit) return undefined;
  const isUfw = managerOfRule(limit) === "ufw";
  // The login's interface is not known, and another limit than ufw's may be high enough.
  const mayPass = reached.some(
    ({ chain, conditions }) => chain === limit.chain && conditions.some(({ of }) => of === "in"),
  );
  const what = isUfw
    ? `ufw limit refuses the sixth SSH connection from ${client} within 30 s`
    : `the firewall limits the rate of SSH connections from ${client}: ${limit.text}`;
  const service = `tcp/${port}`;
  return (isUfw && !mayPass ? problem : warning)("ssh-limit", what, {
    why: "Pulumi opens a connection for each step, so an update can fail with `connection refused`",
    fix: String(opening(managerOf(firewall), service, [client])),
  });
}
