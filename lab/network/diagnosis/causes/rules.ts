import { deliberate, type Finding, problem } from "../../../hosts/finding.ts";
import { admittingReplies, isAimed } from "../../../hosts/firewall/admit.ts";
import { foreignRules, isEngines, rulesThat } from "../../../hosts/firewall/foreignRules.ts";
import { hasDockerZone, managerOfRule, ownerOfDrop } from "../../../hosts/firewall/managers.ts";
import { reachIn } from "../../../hosts/firewall/reach.ts";
import { firewallIn } from "../../../hosts/firewall/read.ts";
import type { Chain, Firewall, Rule } from "../../../hosts/firewall/rules.ts";
import { commandIn, type Netns } from "../../../hosts/netns.ts";
import {
  type BlockingRule,
  bridgeOutsideDockerZone,
  type FirewallTraversal,
  firewallTraversalsOf,
  flowAt,
  packetsAt,
  stops,
} from "../../trace/firewall.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import { flowInWords, type Path } from "../../trace/path.ts";
import type { TracedProbe } from "../experiment.ts";
import { admittingFlow, trustingBridge } from "../exposingFixes.ts";
import type { Loss } from "../loss.ts";

/**
 * A capture sees a packet before the firewall on its way in, and after the firewall on its way out.
 */
const isLostIn = ({ hops }: FirewallTraversal, { last, next }: Loss): boolean =>
  hops.some(
    (hop) =>
      hop.device.name === "lo" ||
      (hop === last && hop.direction === "in") ||
      (hop === next && hop.direction === "out"),
  );

/** What has dropped a probe. */
export interface Drop {
  readonly finding: Finding;
  /** Docker's own rules are not to be removed: they follow from a setting. */
  readonly isEngines: boolean;
  readonly rule: string;
  readonly obstacle: BlockingRule;
}

/**
 * The rules and policies where a probe was lost that match it, and whose counter has moved if they
 * have one.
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
      const { rules, isOpenEnded } = reachIn(after, base, packetsAt(base, passage));
      const stopping = [...rules].filter(stops);
      const drops = stopping.flatMap((rule) => {
        const earlier = before.rules.find(
          ({ text, removal }) => text === rule.text && String(removal) === String(rule.removal),
        );
        return ifCounted(
          earlier,
          rule,
          dropBy(graph, { passage, firewall: after, base, rule }),
          rule.isExact,
        );
      });
      const earlier = before.chains.find(
        ({ backend, table, name }) =>
          backend === base.backend && table === base.table && name === base.name,
      );
      return isOpenEnded && base.policy === "DROP"
        ? [
            ...drops,
            ...ifCounted(earlier, base, dropBy(graph, { passage, firewall: after, base }), true),
          ]
        : drops;
    });
  });
  const best = Math.max(...found.map(({ certainty }) => certainty));
  return found.flatMap(({ drop, certainty }) => (certainty === best ? drop : []));
}

/**
 * A counter that has moved beats a match without a counter, and that beats a match that could not
 * be evaluated in full.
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

export function dropBy({ inventory }: NamespaceGraph, obstacle: BlockingRule): Drop {
  const {
    passage: { netns, flow, isReply },
    firewall,
    base,
    rule,
  } = obstacle;
  if (!rule || isPolicy(firewall, rule)) {
    const blocker = ownerOfDrop(firewall, base, rule)?.manager ?? "the firewall";
    const what = `${blocker} of ${netns.name} blocks ${flowInWords(flow)}: no rule of ${base.table} ${rule?.chain ?? base.name} accepts it`;
    return {
      finding: withException("firewall-port", what, obstacle),
      isEngines: false,
      rule: base.name,
      obstacle,
    };
  }
  const what = `a rule of ${netns.name} in the table ${rule.table} drops the ${isReply ? "reply" : "packet"}: ${rule.text}`;
  if (isEngines(rule))
    return {
      finding: problem("engine-isolation", `${what} (Docker's own)`),
      isEngines: true,
      rule: rule.text,
      obstacle,
    };
  // Only declared objects are known to be meant to reach each other. A stranger's rule may be
  // deliberate.
  const finding =
    inventory.declarations && isAimed(rule, base)
      ? problem("firewall-rule", what, commandIn(netns, rule.removal))
      : withException("firewall-rule", what, obstacle);
  return { finding, isEngines: false, rule: rule.text, obstacle };
}

/** A manager's rule, or a last rule that drops the rest. */
function isPolicy({ rules }: Firewall, rule: Rule): boolean {
  const isLast =
    rules.findLast(({ table, chain }) => table === rule.table && chain === rule.chain) === rule;
  return (
    managerOfRule(rule) !== undefined ||
    (isLast && rule.isExact && rule.conditions.length === 0 && !isEngines(rule))
  );
}

/** A finding whose fix leaves the obstacle in place. */
function withException(id: string, what: string, obstacle: BlockingRule): Finding {
  const { passage, firewall, base, rule } = obstacle;
  const { netns, hops, isReply } = passage;
  const owner = ownerOfDrop(firewall, base, rule);
  const chain = rule && !owner ? { ...base, name: rule.chain } : base;
  const flow = flowAt(base, passage);
  // firewalld has no setting for replies, and refuses or undoes a change of its table.
  if (isReply && owner?.manager === "firewalld") return problem(id, what);
  if (isReply) {
    // A rule against strangers on an uplink hits the replies to all containers. One that names a
    // destination may mean to.
    const isGeneral =
      base.hook === "forward" &&
      hops[0]?.device.master === undefined &&
      !rule?.conditions.some(({ of }) => of === "destination");
    return problem(
      id,
      what,
      commandIn(netns, admittingReplies(chain, flow, isGeneral ? hops[0]?.device.name : undefined)),
    );
  }
  const bridge = hasDockerZone(firewall) ? bridgeOutsideDockerZone(obstacle) : undefined;
  if (bridge) {
    const { name } = bridge.device;
    return deliberate(
      problem(id, `${what}; ${name} is not in the zone docker`, trustingBridge(netns, name)),
    );
  }
  return deliberate(problem(id, what, admittingFlow(passage, owner, chain, flow)));
}

const inNetns = (netns: Netns, firewall: Firewall): Firewall => ({
  ...firewall,
  rules: firewall.rules.map((rule) => ({ ...rule, removal: commandIn(netns, rule.removal) })),
});

/**
 * Non-Docker rules that rewrite a packet's addresses on a host, or stop Docker's rules from doing
 * so.
 */
export async function rewritingRules(path: Path): Promise<Finding[]> {
  const found = firewallTraversalsOf(path).map(async ({ netns, packets, hooks }) => {
    const firewall = netns.kind === "host" ? await firewallIn(netns) : undefined;
    return firewall ? rulesThat(inNetns(netns, firewall), packets, ["changes"], hooks) : [];
  });
  return (await Promise.all(found)).flat();
}

/** Rules that let a packet pass from one Docker network to another. */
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
