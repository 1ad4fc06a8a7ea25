import {
  ASK_EXPLAIN,
  type Backend,
  dropPolicyFindings,
  type Firewall,
  foreignRulesWithEffect,
  hasGuard,
  isDockerRule,
  type PacketProperties,
  readFirewall,
  rulePathsIn,
} from "../../../components/host/index.ts";
import {
  distinctFindings,
  type Facts,
  type Finding,
  ok,
  problem,
  skipped,
  warning,
} from "../../../components/internal/index.ts";
import { engineInfo, nonDockerEngineName } from "../../hosts/engineInfo.ts";
import {
  type EngineSettings,
  engineRestartAdvice,
  RESTART_CAUTION,
  readEngineSettings,
} from "../../hosts/engineSettings.ts";
import { formatMissingRules, missingRulesOfEngine } from "../../hosts/firewall/needed.ts";
import type { Network } from "../../hosts/networks.ts";

const id = "firewall";

/**
 * Checks that the engine's firewall rules exist, and that no other rule blocks container traffic.
 * The check is skipped without root, because only root can list the rules.
 */
export function judgeFirewall(facts: Facts): Finding[] {
  if (nonDockerEngineName(facts) !== undefined) return [];
  const firewall = readFirewall(facts);
  if (!firewall) return [skipped(id, "firewall not checked: listing its rules needs root")];
  const info = engineInfo(facts);
  const native = info?.FirewallBackend?.Driver.startsWith("nftables") ?? false;
  if (native && !firewall.hasNftables) return [unreadable(facts.get("nft.failed"))];
  const settings = readEngineSettings(facts);
  const networks = settings.networks ?? [];
  const engineBackend = rulePathsIn(firewall).find(
    ({ hook, rule }) => hook === "forward" && isDockerRule(rule),
  )?.rule.backend;
  const findings = judgeLost(firewall, settings);
  if (engineBackend !== undefined)
    findings.push(...judgeBackends(firewall, engineBackend, facts.get("iptables") ?? ""));
  else if (networks.length === 0 && info && !native) findings.push(noRules);
  findings.push(...judgeForeignRules(firewall, networks));
  if (findings.length === 0) findings.push(ok(id, "no firewall rule blocks container traffic"));
  if (hasGuard(firewall))
    findings.push(ok("port-guard", "dockernet's guard closes the cluster's ports to strangers"));
  return findings;
}

/** Reports firewall rules that the engine wrote for its networks, and that no longer exist. */
function judgeLost(firewall: Firewall, settings: EngineSettings): Finding[] {
  const lost = missingRulesOfEngine(firewall, settings);
  if (lost.length === 0) return [];
  const what = `firewall rules that the engine wrote for its networks are gone: ${formatMissingRules(lost)}`;
  const why = "the engine writes these rules only when it starts and when a network is created";
  return [problem(id, what, { why, ...engineRestartAdvice(settings) })];
}

/**
 * Reports conflicts between firewall backends (iptables-legacy, iptables-nft and nftables): a DROP
 * policy in a chain without the engine's rules, or an iptables command that uses another backend
 * than the engine.
 */
function judgeBackends(firewall: Firewall, engineBackend: Backend, version: string): Finding[] {
  const used = version.includes("nf_tables") ? "nft" : "legacy";
  const backendName = engineBackend === "nftables" ? engineBackend : `iptables-${engineBackend}`;
  const policies = dropPolicyFindings(firewall, {}).map((policy): Finding => {
    const what = `${policy.what}, and the engine's rules are in ${backendName}`;
    const why =
      "a packet has to pass both sets of rules, " +
      "so containers cannot reach anything outside their bridge";
    return { ...policy, id, what, why };
  });
  if (engineBackend === "nftables" || used === engineBackend) return policies;
  const what = `the command iptables is ${used}, and the engine's rules are in ${backendName}`;
  const why = "rules that you add go to the wrong backend";
  const fix = `update-alternatives --set iptables /usr/sbin/iptables-${engineBackend}`;
  return [...policies, warning(id, what, { why, fix })];
}

/** Warns about firewall rules of other programs that block packets from or to Docker's bridges. */
function judgeForeignRules(firewall: Firewall, networks: readonly Network[]): Finding[] {
  const bridges = networks.filter(({ driver }) => driver === "bridge");
  const blocks = bridges.flatMap(({ subnets }) => subnets);
  const names = bridges.map(({ bridge }) => bridge);
  const ways: PacketProperties[] =
    bridges.length === 0
      ? [{}]
      : [
          { source: blocks, in: names },
          { destination: blocks, out: names },
        ];
  const why = "this rule applies in addition to the engine's rules, so it may drop lab traffic";
  const rules = distinctFindings(
    ways.flatMap((packets) => foreignRulesWithEffect(firewall, packets, ["stops"])),
  );
  return rules.map((rule) => ({
    ...rule,
    id,
    level: "warning",
    why,
    fix: String(ASK_EXPLAIN),
    caution: undefined,
  }));
}

const unreadable = (failed: string | undefined): Finding => {
  const [why, fix] =
    failed === undefined
      ? ["nft is not installed", "apt-get install nftables"]
      : [
          `nft fails to list them (exit code ${failed})`,
          "use an nft that is as new as the engine's own: nft --version",
        ];
  return skipped(id, `firewall not checked: the engine's rules are in nftables, and ${why}`, fix);
};

const noRules = warning(id, "the engine has made no iptables rules", {
  why: "without the engine's rules, published ports and NAT do not work",
  fix:
    'take "iptables": false out of /etc/docker/daemon.json, ' +
    "or start the engine again after the firewall was reloaded",
  caution: RESTART_CAUTION,
});
