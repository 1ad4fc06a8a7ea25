import { type Finding, problem } from "../../observe/finding.ts";
import { foreignRules, isEngines, rulesThat } from "../../observe/firewall/foreignRules.ts";
import { admitting, managerOf, managerOfRule } from "../../observe/firewall/managers.ts";
import { reachIn } from "../../observe/firewall/reach.ts";
import { firewallIn } from "../../observe/firewall/read.ts";
import type { Chain, Firewall, Rule } from "../../observe/firewall/rules.ts";
import { commandIn, type Netns } from "../../observe/netns.ts";
import type { Atlas } from "../../trace/atlas.ts";
import { type Passage, packetsAt, passagesOf, stops } from "../../trace/firewall.ts";
import type { Path } from "../../trace/path.ts";
import type { Experiment } from "../experiment.ts";
import type { Loss } from "../loss.ts";

/** A capture sees a packet before the firewall on its way in, and after the firewall on its way out. */
const isLostIn = ({ hops }: Passage, { last, next }: Loss): boolean =>
  hops.some(
    (hop) =>
      hop.device.name === "lo" || (hop === last && hop.direction === "in") || (hop === next && hop.direction === "out"),
  );

/** What has dropped a probe. */
export interface Drop {
  readonly finding: Finding;
  /** Docker's own rules are not to be removed: they follow from a setting. */
  readonly isEngines: boolean;
  readonly rule: string;
}

/** The rules and policies where a probe was lost that match it, and whose counter has moved if they have one. */
export function dropsIn({ request, reply, loss, firewalls }: Experiment): Drop[] {
  const passages = [...passagesOf(request), ...passagesOf(reply, true)].filter(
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
        return ifCounted(earlier, rule, byRule(passage, after, base, rule), rule.isExact);
      });
      const earlier = before.chains.find(
        ({ backend, table, name }) => backend === base.backend && table === base.table && name === base.name,
      );
      return isOpenEnded && base.policy === "DROP"
        ? [...drops, ...ifCounted(earlier, base, byPolicy(passage, after, base), true)]
        : drops;
    });
  });
  const best = Math.max(...found.map(({ certainty }) => certainty));
  return found.flatMap(({ drop, certainty }) => (certainty === best ? drop : []));
}

/** A counter that has moved beats a match without a counter, and that beats a match that could not be evaluated in full. */
function ifCounted(before: Rule | Chain | undefined, { packets }: Rule | Chain, drop: Drop, isExact: boolean) {
  if (packets === undefined) return [{ drop, certainty: isExact ? 1 : 0 }];
  return packets > (before?.packets ?? 0) ? [{ drop, certainty: 2 }] : [];
}

function byRule(passage: Passage, firewall: Firewall, base: Chain, rule: Rule): Drop {
  const { netns } = passage;
  // A last rule that drops the rest is a policy: without it everything would be open.
  const isLast = firewall.rules.findLast(({ table, chain }) => table === rule.table && chain === rule.chain) === rule;
  if (managerOfRule(rule) || (isLast && rule.isExact && rule.conditions.length === 0 && !isEngines(rule)))
    return byPolicy(passage, firewall, base);
  const what = `a rule of ${netns.name} in the table ${rule.table} drops the packet: ${rule.text}`;
  const finding = isEngines(rule)
    ? problem("engine-isolation", `${what} (Docker's own)`)
    : problem("firewall-rule", what, commandIn(netns, rule.removal));
  return { finding, isEngines: isEngines(rule), rule: rule.text };
}

function byPolicy({ netns, flow }: Passage, firewall: Firewall, base: Chain): Drop {
  const manager = managerOf(firewall);
  const traffic = `${flow.protocol}${flow.port ? `/${flow.port}` : ""} from ${flow.source} to ${flow.destination}`;
  const what = `${manager ?? "the firewall"} of ${netns.name} blocks ${traffic}: no rule of ${base.table} ${base.name} accepts it`;
  return {
    finding: problem("firewall-port", what, commandIn(netns, admitting(manager, base, flow))),
    isEngines: false,
    rule: base.name,
  };
}

const inNetns = (netns: Netns, firewall: Firewall): Firewall => ({
  ...firewall,
  rules: firewall.rules.map((rule) => ({ ...rule, removal: commandIn(netns, rule.removal) })),
});

/** Non-Docker rules that rewrite a packet's addresses on a host, or stop Docker's rules from doing so. */
export async function rewritingRules(path: Path): Promise<Finding[]> {
  const found = passagesOf(path).map(async ({ netns, packets, hooks }) => {
    const firewall = netns.kind === "host" ? await firewallIn(netns) : undefined;
    return firewall ? rulesThat(inNetns(netns, firewall), packets, ["changes"], hooks) : [];
  });
  return (await Promise.all(found)).flat();
}

/** Rules that let a packet pass from one Docker network to another. */
export async function bypassingRules(atlas: Atlas, path: Path): Promise<Finding[]> {
  const found = passagesOf(path).map(async ({ netns, packets, hops }) => {
    const networks = new Set((await Promise.all(hops.map((hop) => atlas.networkOf(hop)))).filter(Boolean));
    const firewall = networks.size > 1 ? await firewallIn(netns) : undefined;
    return firewall ? foreignRules(inNetns(netns, firewall), packets, "arrived") : [];
  });
  return (await Promise.all(found)).flat();
}
