import { chainedWithAnd, type Shell, type ShellWords, sh } from "../../internal/util/shell.ts";
import { UNTIL_BOOT } from "../../internal/util/untilBoot.ts";
import type { Chain, Firewall, Rule } from "./rules.ts";

/**
 * A program that rewrites a host's firewall rules at each boot, and so undoes changes made directly
 * with iptables or nft.
 */
export type FirewallManager = "ufw" | "firewalld";

const managerOfChain = (table: string, chain: string): FirewallManager | undefined => {
  if (chain.startsWith("ufw-")) return "ufw";
  if (table === "inet firewalld") return "firewalld";
  if (/^((INPUT|FORWARD)_(ZONES|POLICIES|direct)|(IN|FWDI?)_)/.test(chain)) return "firewalld";
  return undefined;
};

export const managerOfRule = ({ table, chain }: Rule): FirewallManager | undefined =>
  managerOfChain(table, chain);

/**
 * Returns the host's active firewall manager, if any. Checks rules instead of chains, because a
 * disabled manager leaves empty chains behind.
 */
export const managerOf = ({ rules }: Firewall): FirewallManager | undefined =>
  rules.map(managerOfRule).find(Boolean);

/**
 * The firewall manager (ufw or firewalld) that writes a chain and, for firewalld, the zone or
 * policy whose rules drop the packet being diagnosed.
 */
export interface ChainOwner {
  readonly manager: FirewallManager;
  /**
   * The firewalld zone or policy as a firewall-cmd option, such as `--zone=public`. Undefined for
   * the default zone.
   */
  readonly scope?: string | undefined;
}

/**
 * Extracts the zone or policy from the name of a firewalld chain, such as `filter_IN_public` or
 * `filter_FWD_policy_NAME_deny`.
 */
const SCOPED_CHAIN =
  /^(?:filter_)?(?:IN|OUT|FWDI?)_(policy_)?(.+?)(?:_(?:pre|log|deny|allow|post))?$/;

/**
 * Returns the firewall manager responsible for a dropping rule, or for the chain's policy if `rule`
 * is undefined. A manager counts only if it has rules in the same table and backend as the chain.
 */
export function ownerOfDrop(
  { rules }: Firewall,
  base: Chain,
  rule: Rule | undefined,
): ChainOwner | undefined {
  const table = rules.filter((each) => each.backend === base.backend && each.table === base.table);
  const manager = table.map(managerOfRule).find(Boolean);
  const isLast = rule === table.findLast(({ chain }) => chain === base.name);
  if (manager === undefined || (rule && !managerOfRule(rule) && !isLast)) return undefined;
  const [, policy, name] = SCOPED_CHAIN.exec(rule?.chain ?? "") ?? [];
  return { manager, scope: name && `--${policy ? "policy" : "zone"}=${name}` };
}

/**
 * The firewalld zone that the Docker engine creates for its bridges, if firewalld is running when
 * the engine starts.
 */
export const DOCKER_ZONE = "--zone=docker";

export const hasDockerZone = ({ rules }: Firewall): boolean =>
  rules.some(({ chain, target }) =>
    [chain, target].some((name) => SCOPED_CHAIN.exec(name)?.[2] === "docker"),
  );

/**
 * Returns commands that apply a firewalld change to both the running firewall and the permanent
 * configuration. This avoids `firewall-cmd --reload`, which would drop some of Docker's rules.
 */
export const firewallCmd = (...options: readonly ShellWords[]): Shell =>
  chainedWithAnd([sh`firewall-cmd ${options}`, sh`firewall-cmd --permanent ${options}`]);

export const moveToDockerZoneCommand = (bridge: string): Shell =>
  firewallCmd(DOCKER_ZONE, sh`--change-interface=${bridge}`);

/** Returns the caution for {@link openPortCommand}. A manager keeps its rules across boots. */
export const openPortCaution = (manager: FirewallManager | undefined): string | undefined =>
  manager ? undefined : UNTIL_BOOT.rule;

/**
 * Returns the command that opens a firewall port, such as `tcp/2379`, to the addresses in `peers`
 * only.
 */
export function openPortCommand(
  manager: FirewallManager | undefined,
  port: string,
  peers: readonly string[],
): Shell {
  const [protocol = "", number = ""] = port.split("/");
  const commands = peers.map((peer) => {
    if (manager === "ufw")
      return sh`ufw prepend allow from ${peer} to any port ${number} proto ${protocol}`;
    if (manager === undefined)
      return sh`iptables -I INPUT -s ${peer} -p ${protocol} --dport ${number} -j ACCEPT`;
    const rule = `rule family=ipv4 source address=${peer} port port=${number} protocol=${protocol} accept`;
    return firewallCmd(sh`--add-rich-rule=${rule}`);
  });
  return chainedWithAnd(commands);
}
