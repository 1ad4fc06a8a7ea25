import {
  type Firewall,
  isDockerRule,
  mayHold,
  type Rule,
  type RulePath,
  rulePathsIn,
} from "../../../components/host/index.ts";
import { type EngineSettings, settingOf } from "../engineSettings.ts";
import type { Network } from "../networks.ts";

/**
 * A sample external address (RFC 5737) and interface name for simulating outbound packets. No
 * Docker rule mentions either value.
 */
const OUTSIDE = { address: "192.0.2.1", interface: "outside" };
const SOURCE_NAT_TARGETS: readonly string[] = ["MASQUERADE", "SNAT"];

/**
 * Returns the source NAT rule that rewrites a subnet's outbound packets to the host's address, or
 * undefined if no such rule exists.
 */
export const masqueradeRuleOf = (firewall: Firewall, subnet: string): Rule | undefined =>
  rulePathsIn(firewall).find(
    ({ hook, rule, conditions }) =>
      hook === "postrouting" &&
      SOURCE_NAT_TARGETS.includes(rule.target) &&
      conditions.some(({ of }) => of === "source") &&
      mayHold(conditions, {
        source: [subnet],
        destination: [OUTSIDE.address],
        out: [OUTSIDE.interface],
      }),
  )?.rule;

/**
 * Returns Docker's rules that isolate a bridge by dropping packets between that bridge and other
 * bridges, in either direction.
 */
export const isolationRulesOfBridge = (firewall: Firewall, bridge: string): Rule[] => {
  const namesBridge = ({ conditions }: Pick<Rule, "conditions">) =>
    conditions.some(({ of, values }) => (of === "in" || of === "out") && values.includes(bridge));
  const drops = rulePathsIn(firewall).filter(
    (way) => isDockerRule(way.rule) && way.rule.target === "DROP" && namesBridge(way),
  );
  const found: Rule[] = [];
  for (const { trail, rule } of drops) {
    found.push(...trail.filter(namesBridge));
    if (namesBridge(rule) || !matchesOnInterface(rule)) found.push(rule);
  }
  return firewall.rules.filter((rule) => found.includes(rule));
};

const matchesOnInterface = ({ conditions }: Pick<Rule, "conditions">): boolean =>
  conditions.some(({ of }) => of === "in" || of === "out");

const dropsBetween = (all: readonly RulePath[], from: string, to: string): RulePath | undefined =>
  all.find(
    ({ hook, rule, conditions }) =>
      hook === "forward" &&
      rule.target === "DROP" &&
      isDockerRule(rule) &&
      conditions.some(({ of, not, values }) => of === "out" && !not && values.includes(to)) &&
      mayHold(conditions, { in: [from], out: [to] }),
  );

/** Returns the DNAT rules that forward a published host port to a container's address. */
export const dnatRulesOfPort = ({ rules }: Firewall, port: string): Rule[] =>
  rules.filter(
    ({ target, conditions }) =>
      target === "DNAT" &&
      conditions.some(({ of, values }) => of === "port" && values.includes(port)),
  );

/** A feature that Docker's firewall rules provide for a bridge network. */
export type EngineRulePurpose = "address translation" | "outbound traffic" | "isolation";

/**
 * A Docker network and the firewall features (NAT, outbound traffic, isolation) that the network
 * lacks, because Docker's rules for those features are missing or unreachable.
 */
export interface MissingEngineRules {
  readonly network: Network;
  readonly services: readonly EngineRulePurpose[];
}

/**
 * Formats networks with their missing firewall features, for example `bridge (isolation),
 * counter-net (address translation, outbound traffic)`.
 */
export const formatMissingRules = (lost: readonly MissingEngineRules[]): string =>
  lost.map(({ network, services }) => `${network.name} (${services.join(", ")})`).join(", ");

/**
 * Returns a `com.docker.network.bridge.*` driver option of a network (see the bridge network driver
 * on docs.docker.com).
 */
const option = ({ options }: Network, name: string): string | undefined =>
  options[`com.docker.network.bridge.${name}`];

/** Returns the bridge networks for which some of Docker's firewall rules are missing. */
export function missingRulesOfNetworks(
  firewall: Firewall,
  networks: readonly Network[],
): MissingEngineRules[] {
  const all = rulePathsIn(firewall);
  // Flushing iptables leaves Docker's chains in place, so a missing DOCKER chain suggests that
  // Docker keeps its rules in nftables. If nftables cannot be listed either, report no rules as
  // missing.
  if (!firewall.hasNftables && !firewall.chains.some(({ name }) => name === "DOCKER")) return [];
  // Check only bridge networks in NAT mode, because Docker writes different firewall rules for
  // routed and internal networks.
  const bridges = networks.filter(
    (each) =>
      each.driver === "bridge" &&
      !each.internal &&
      each.subnets.some((subnet) => subnet.includes(".")) &&
      (option(each, "gateway_mode_ipv4") ?? "nat") === "nat",
  );
  return bridges.flatMap((network): MissingEngineRules[] => {
    const { bridge } = network;
    const [subnet = ""] = network.subnets.filter((each) => each.includes("."));
    const usesMasquerade = option(network, "enable_ip_masquerade") !== "false";
    const out = { in: [bridge], out: [OUTSIDE.interface], source: [subnet] };
    const forward = all.filter(({ hook }) => hook === "forward");
    const allowsOutbound = forward.some(
      ({ rule, conditions }) =>
        rule.target === "ACCEPT" &&
        matchesOnInterface({ conditions }) &&
        mayHold(conditions, { ...out, destination: [OUTSIDE.address] }),
    );
    const isIsolated = bridges.every(
      (other) => other === network || dropsBetween(all, other.bridge, bridge),
    );
    const missing: EngineRulePurpose[] = [];
    if (usesMasquerade && masqueradeRuleOf(firewall, subnet) === undefined)
      missing.push("address translation");
    if (!allowsOutbound) missing.push("outbound traffic");
    if (!isIsolated) missing.push("isolation");
    return missing.length > 0 ? [{ network, services: missing }] : [];
  });
}

/**
 * Returns the missing firewall rules that a restart of the engine would restore. Returns an empty
 * list for an engine with `iptables: false`, which never writes rules.
 */
export const missingRulesOfEngine = (
  firewall: Firewall,
  settings: EngineSettings,
): MissingEngineRules[] =>
  settingOf(settings, "iptables") === "false"
    ? []
    : missingRulesOfNetworks(firewall, settings.networks ?? []);
