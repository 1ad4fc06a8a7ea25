import {
  allowRepliesCommand,
  type Chain,
  droppedByBridgeFilter,
  droppedByGuard,
  type Firewall,
  foreignRules,
  foreignRulesWithEffect,
  hasDockerZone,
  isBridgeFilterDrop,
  isDockerRule,
  isGuardRule,
  managerOfRule,
  ownerOfDrop,
  type Rule,
  reachableRulesIn,
  targetsSingleAddress,
} from "../../../../components/host/index.ts";
import { type Finding, markAsDeliberate, problem } from "../../../../components/internal/index.ts";
import { firewallIn } from "../../../hosts/firewall/read.ts";
import { commandIn, type Netns } from "../../../hosts/netns.ts";
import {
  type BlockingRule,
  bridgeOutsideDockerZone,
  type FirewallTraversal,
  firewallTraversalsOf,
  flowAt,
  isDropOrReject,
  packetsAt,
} from "../../trace/firewall.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import { flowInWords, type Path } from "../../trace/path.ts";
import type { TracedProbe } from "../experiment.ts";
import { admitFlowAdvice, dockerZoneAdvice } from "../exposingFixes.ts";
import { temporaryAdvice } from "../lasting.ts";
import type { Loss } from "../loss.ts";

/**
 * True if this namespace's firewall may have dropped the packet. tcpdump sees an incoming packet
 * before the firewall, and an outgoing packet after the firewall.
 */
const isLostIn = ({ hops }: FirewallTraversal, { last, next }: Loss): boolean =>
  hops.some(
    (hop) =>
      hop.device.name === "lo" ||
      (hop === last && hop.direction === "in") ||
      (hop === next && hop.direction === "out"),
  );

/** A firewall rule or chain policy that dropped a probe, with the finding that reports it. */
export interface Drop {
  readonly finding: Finding;
  /**
   * True if Docker created the rule. Docker's rules follow from network settings, so no fix removes
   * them.
   */
  readonly isEngines: boolean;
  readonly rule: string;
  readonly obstacle: BlockingRule;
}

/**
 * Returns the firewall rules and chain policies that most likely dropped a probe. A candidate must
 * be in the namespace where the probe was lost and match the probe. If the candidate has a packet
 * counter, the counter must have increased.
 */
export function dropsIn(
  graph: NamespaceGraph,
  { request, reply, loss, firewalls }: TracedProbe,
): Drop[] {
  const passages = [...firewallTraversalsOf(request), ...firewallTraversalsOf(reply, true)].filter(
    (each) => !loss || (!loss.isArp && isLostIn(each, loss)),
  );
  const found = passages.flatMap((passage) => {
    const { before, after } = firewalls.get(passage.netns) ?? {};
    if (!before || !after) return [];
    const bases = after.chains.filter(({ hook = "" }) => passage.hooks.includes(hook));
    return bases.flatMap((base) => {
      const { rules, isOpenEnded } = reachableRulesIn(after, base, packetsAt(base, passage));
      const stopping = [...rules].filter(isDropOrReject);
      const drops = stopping.flatMap((rule) => {
        const earlier = before.rules.find(
          ({ text, removal }) => text === rule.text && String(removal) === String(rule.removal),
        );
        return ifCounted(
          earlier,
          rule,
          describeFirewallDrop(graph, { passage, firewall: after, base, rule }),
          rule.isExact,
        );
      });
      const earlier = before.chains.find(
        ({ backend, table, name }) =>
          backend === base.backend && table === base.table && name === base.name,
      );
      if (!isOpenEnded || base.policy !== "DROP") return drops;
      const byPolicy = describeFirewallDrop(graph, { passage, firewall: after, base });
      return [...drops, ...ifCounted(earlier, base, byPolicy, true)];
    });
  });
  const best = Math.max(...found.map(({ certainty }) => certainty));
  return found.filter(({ certainty }) => certainty === best).map(({ drop }) => drop);
}

/**
 * Rates how certain it is that a firewall rule or chain policy dropped the probe: 2 if its packet
 * counter increased, 1 if it matches but has no counter, and 0 if it has no counter and some
 * conditions could not be evaluated. Returns a list with that one rating, or an empty list if the
 * counter did not increase.
 */
function ifCounted(
  before: Rule | Chain | undefined,
  { packets }: Rule | Chain,
  drop: Drop,
  isExact: boolean,
) {
  if (packets === undefined) return [{ drop, certainty: isExact ? 1 : 0 }];
  return packets > (before?.packets ?? 0) ? [{ drop, certainty: 2 }] : [];
}

export function describeFirewallDrop({ inventory }: NamespaceGraph, obstacle: BlockingRule): Drop {
  const {
    passage: { netns, flow, packets, isReply },
    firewall,
    base,
    rule,
  } = obstacle;
  if (!rule || isPolicy(firewall, rule)) {
    const blocker = ownerOfDrop(firewall, base, rule)?.manager ?? "the firewall";
    const what =
      `${blocker} of ${netns.name} blocks ${flowInWords(flow)}: ` +
      `no rule of ${base.table} ${rule?.chain ?? base.name} accepts it`;
    return {
      finding: withException("firewall-port", what, obstacle),
      isEngines: false,
      rule: base.name,
      obstacle,
    };
  }
  if (isGuardRule(rule)) {
    const finding = droppedByGuard(`${flowInWords(flow)} on ${netns.name}`);
    return { finding, isEngines: false, rule: rule.text, obstacle };
  }
  if (isBridgeFilterDrop(firewall, rule, packets)) {
    const finding = droppedByBridgeFilter(`${flowInWords(flow)} on ${netns.name}`);
    return { finding, isEngines: false, rule: rule.text, obstacle };
  }
  const what =
    `a rule of ${netns.name} in the table ${rule.table} ` +
    `drops the ${isReply ? "reply" : "packet"}: ${rule.text}`;
  if (isDockerRule(rule))
    return {
      finding: problem("engine-isolation", `${what} (Docker's own)`),
      isEngines: true,
      rule: rule.text,
      obstacle,
    };
  // Suggest deleting the blocking firewall rule only when diagnosing a dockernet environment, whose
  // containers and hosts are meant to reach each other. Elsewhere the rule may be deliberate, so
  // suggest an exception instead.
  const finding =
    inventory.declarations && targetsSingleAddress(rule, base)
      ? problem("firewall-rule", what, commandIn(netns, rule.removal))
      : withException("firewall-rule", what, obstacle);
  return { finding, isEngines: false, rule: rule.text, obstacle };
}

/**
 * True if a rule acts as a default policy: it belongs to a firewall manager such as ufw or
 * firewalld, or it ends its chain and drops all remaining packets.
 */
function isPolicy({ rules }: Firewall, rule: Rule): boolean {
  const isLast =
    rules.findLast(({ table, chain }) => table === rule.table && chain === rule.chain) === rule;
  return (
    managerOfRule(rule) !== undefined ||
    (isLast && rule.isExact && rule.conditions.length === 0 && !isDockerRule(rule))
  );
}

/**
 * Returns a finding whose fix adds a firewall exception for the blocked packets and keeps the
 * blocking rule or chain policy.
 */
function withException(id: string, what: string, obstacle: BlockingRule): Finding {
  const { passage, firewall, base, rule } = obstacle;
  const { netns, hops, isReply } = passage;
  const owner = ownerOfDrop(firewall, base, rule);
  const chain = rule && !owner ? { ...base, name: rule.chain } : base;
  const flow = flowAt(base, passage);
  // If firewalld dropped a reply, offer no fix: firewalld has no setting that admits replies, and
  // it refuses or reverts direct changes to its table.
  if (isReply && owner?.manager === "firewalld") return problem(id, what);
  if (isReply) {
    // A firewall rule that drops unsolicited traffic on an uplink also drops the replies to every
    // container, so the fix admits all replies on that interface. A rule that names a destination
    // may be intended, so in that case the fix admits only the replies of the diagnosed connection.
    const isGeneral =
      base.hook === "forward" &&
      hops[0]?.device.master === undefined &&
      !rule?.conditions.some(({ of }) => of === "destination");
    return problem(
      id,
      what,
      temporaryAdvice(
        netns,
        "rule",
        allowRepliesCommand(chain, flow, isGeneral ? hops[0]?.device.name : undefined),
      ),
    );
  }
  const bridge = hasDockerZone(firewall) ? bridgeOutsideDockerZone(obstacle) : undefined;
  if (bridge) {
    const { name } = bridge.device;
    return markAsDeliberate(
      problem(id, `${what}; ${name} is not in the zone docker`, dockerZoneAdvice(netns, name)),
    );
  }
  return markAsDeliberate(problem(id, what, admitFlowAdvice(passage, owner, chain, flow)));
}

const inNetns = (netns: Netns, firewall: Firewall): Firewall => ({
  ...firewall,
  rules: firewall.rules.map((rule) => ({ ...rule, removal: commandIn(netns, rule.removal) })),
});

/**
 * Reports non-Docker firewall rules on a host that rewrite a packet's addresses, or that prevent
 * Docker's NAT rules from rewriting them.
 */
export async function rewritingRules(path: Path): Promise<Finding[]> {
  const found = firewallTraversalsOf(path).map(async ({ netns, packets, hooks }) => {
    const firewall = netns.kind === "host" ? await firewallIn(netns) : undefined;
    return firewall
      ? foreignRulesWithEffect(inNetns(netns, firewall), packets, ["changes"], hooks)
      : [];
  });
  return (await Promise.all(found)).flat();
}

/** Reports non-Docker firewall rules that let a packet cross from one Docker network to another. */
export async function bypassingRules(graph: NamespaceGraph, path: Path): Promise<Finding[]> {
  const found = firewallTraversalsOf(path).map(async ({ netns, packets, hops }) => {
    const networks = new Set(
      (await Promise.all(hops.map((hop) => graph.networkOf(hop)))).filter(Boolean),
    );
    const firewall = networks.size > 1 ? await firewallIn(netns) : undefined;
    return firewall ? foreignRules(inNetns(netns, firewall), packets, "arrived") : [];
  });
  return (await Promise.all(found)).flat();
}
