import {
  type Firewall,
  hasBridgeFilter,
  isDockerRule,
  type Rule,
  readFirewall,
} from "../../../components/host/index.ts";
import {
  type Facts,
  type Finding,
  ok,
  skipped,
  warning,
} from "../../../components/internal/index.ts";
import { describedLab } from "../../../stacks/labs/index.ts";
import { labsOn, publishAddressOn } from "../../../stacks/settings/placement.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import type { HostName } from "../../../stacks/topology/parts.ts";
import { EVERY_ADDRESS } from "../../../stacks/values/fields.ts";
import { engineInfo, majorOf, nonDockerEngineName } from "../../hosts/engineInfo.ts";
import { RESTART_CAUTION, readEngineSettings, settingOf } from "../../hosts/engineSettings.ts";

const id = "direct-routing";
/**
 * The first major version of Docker that drops packets which other machines send directly to a
 * container's IP address.
 */
const FILTERS_FROM = 28;

/**
 * Warns if other machines on the LAN can reach a port that is published on only one address, such
 * as 127.0.0.1, by routing directly to the container's IP address.
 */
export function judgeDirectRouting(facts: Facts, config: Config, on?: HostName): Finding[] {
  const version = engineInfo(facts)?.ServerVersion;
  if (
    version === undefined ||
    nonDockerEngineName(facts) !== undefined ||
    !publishesOnOneAddress(config, on)
  )
    return [];
  const reaching = `neighbours from reaching ports published on ${config.publishAddress}`;
  const major = majorOf(version);
  if (major === undefined)
    return [skipped(id, `cannot determine whether engine ${version} stops ${reaching}`)];
  const gap = gapIn(facts, major);
  return [
    gap
      ? warning(id, `engine ${version} does not stop ${reaching}`, gap)
      : ok(id, `the engine stops ${reaching}`),
  ];
}

/**
 * True if a lab publishes a container's port on one specific address of the host. A lab that
 * reserves a port but no subnet does not count, because it listens in the host's network namespace.
 */
const publishesOnOneAddress = (config: Config, on: HostName): boolean =>
  publishAddressOn(config, on) !== EVERY_ADDRESS &&
  labsOn(config, on)
    .map((lab) => describedLab(lab).reserves?.(config.settings[lab]))
    .some((own) => own?.ports && own.subnets);

function gapIn(facts: Facts, major: number): Pick<Finding, "why" | "fix" | "caution"> | undefined {
  const why = "a machine on the same link can add a route to a container's own address";
  const firewall = readFirewall(facts);
  if (major < FILTERS_FROM) {
    if (firewall && hasBridgeFilter(firewall)) return undefined;
    const unpublished = "; the FORWARD policy is ACCEPT, so this also applies to unpublished ports";
    return {
      why: firewall && forwardsByDefault(firewall) ? why + unpublished : why,
      fix:
        `on an untrusted network, use engine ${FILTERS_FROM} or newer, ` +
        `or filter as in docs/course/ports.md`,
    };
  }
  const settings = readEngineSettings(facts);
  if (settingOf(settings, "allow-direct-routing") === "true") {
    return {
      why,
      fix: "on an untrusted network, turn off the engine's setting allow-direct-routing",
    };
  }
  if (settingOf(settings, "iptables") === "false" || (firewall && lacksFilter(firewall))) {
    return {
      why: `${why}, and the engine's rules against that are missing`,
      fix: "let the engine manage iptables, including the table raw, and restart it",
      caution: RESTART_CAUTION,
    };
  }
  return undefined;
}

const forwardsByDefault = ({ chains }: Firewall): boolean =>
  !chains.some(({ hook, policy }) => hook === "forward" && policy === "DROP");

/**
 * True if the engine publishes a port but has no rules in the iptables table `raw`, where the
 * engine blocks direct routing. This happens, for example, after firewalld is reloaded.
 */
function lacksFilter({ rules }: Firewall): boolean {
  const own = rules.filter(isDockerRule);
  // If iptables cannot list a table, the rules come from nft, which adds the family to the name.
  const ownIn = (name: string): Rule[] =>
    own.filter(({ table }) => table === name || table === `ip ${name}`);
  const publishes = ownIn("nat").some(
    ({ chain, target }) => chain === "DOCKER" && target === "DNAT",
  );
  return publishes && ownIn("raw").length === 0;
}
