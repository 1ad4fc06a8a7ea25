import { chainedWithAnd, type Shell, type ShellWords, sh } from "../shell.ts";
import type { Chain, Firewall, Rule } from "./rules.ts";

/**
 * A program that writes a host's rules at each boot, and so undoes what iptables or nft change in
 * them.
 */
export type FirewallManager = "ufw" | "firewalld";

const managerOfChain = (table: string, chain: string): FirewallManager | undefined => {
  if (chain.startsWith("ufw-")) return "ufw";
  return table === "inet firewalld" ||
    /^((INPUT|FORWARD)_(ZONES|POLICIES|direct)|(IN|FWDI?)_)/.test(chain)
    ? "firewalld"
    : undefined;
};

export const managerOfRule = ({ table, chain }: Rule): FirewallManager | undefined =>
  managerOfChain(table, chain);

/** The manager that is active. A disabled one leaves empty chains. */
export const managerOf = ({ rules }: Firewall): FirewallManager | undefined =>
  rules.map(managerOfRule).find(Boolean);

/** The manager that writes a chain, and where in its settings the packet is dropped. */
export interface ChainOwner {
  readonly manager: FirewallManager;
  /** firewalld's zone or policy, as an option of firewall-cmd; undefined for the default zone. */
  readonly scope?: string | undefined;
}

/**
 * firewalld names a chain after its zone or policy: `filter_IN_public`,
 * `filter_FWD_policy_NAME_deny`.
 */
const SCOPED_CHAIN =
  /^(?:filter_)?(?:IN|OUT|FWDI?)_(policy_)?(.+?)(?:_(?:pre|log|deny|allow|post))?$/;

/**
 * The owner of a rule, or of the policy of a chain. A manager does not own a chain in another table
 * or backend.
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

/** The engine creates this zone for its bridges if firewalld runs when the engine starts. */
export const DOCKER_ZONE = "--zone=docker";

export const hasDockerZone = ({ rules }: Firewall): boolean =>
  rules.some(({ chain, target }) =>
    [chain, target].some((name) => SCOPED_CHAIN.exec(name)?.[2] === "docker"),
  );

/**
 * Changes the running firewall and its stored settings. A reload would do the same, but would drop
 * some of the engine's rules.
 */
export const firewallCmd = (...options: readonly ShellWords[]): Shell =>
  chainedWithAnd([sh`firewall-cmd ${options}`, sh`firewall-cmd --permanent ${options}`]);

export const movingToDockerZone = (bridge: string): Shell =>
  firewallCmd(DOCKER_ZONE, sh`--change-interface=${bridge}`);

/** The command that opens a port, such as `tcp/2379`, for these addresses and no others. */
export function opening(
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
