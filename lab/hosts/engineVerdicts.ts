import {
  type EngineSetting,
  type Facts,
  type Finding,
  problem,
  sh,
} from "../../components/internal/index.ts";
import { privateRange } from "./addresses.ts";
import { type EngineInfo, engineInfo, nonDockerEngineName } from "./engineInfo.ts";
import {
  type EngineSettings,
  engineRestartAdvice,
  readEngineSettings,
  SETTINGS_FACTS,
  settingOf,
} from "./engineSettings.ts";
import { ENGINE_FACTS, factsOn } from "./facts.ts";
import type { HostSession } from "./session.ts";

const DEFAULT = "bridge";
const BRIDGE_OPTION = "com.docker.network.bridge";

/** Returns a finding for each Docker engine setting that prevents labs from working. */
function incompatibleSettingFindings(
  info: EngineInfo | undefined,
  settings: EngineSettings,
): Map<EngineSetting, Finding> {
  const network = settings.networks?.find(({ name }) => name === DEFAULT);
  const option = (name: string) => network?.options[`${BRIDGE_OPTION}.${name}`];
  const subnet = network?.subnets.find((each) => each.includes("."));
  const isPublic = subnet !== undefined && privateRange(subnet.replace(/\/.*/, "")) === undefined;
  const writesRules = settingOf(settings, "iptables") !== "false";
  const mapsUsers = info?.SecurityOptions?.some((each) => each.includes("name=userns")) ?? false;
  const cases: readonly (readonly [boolean, EngineSetting, string, string])[] = [
    [
      settings.networks !== undefined &&
        (network === undefined || settingOf(settings, "bridge") === "none"),
      "bridge",
      "none",
      "there is no docker0, and containers on the network bridge have no interface",
    ],
    [
      option("enable_icc") === "false",
      "icc",
      "false",
      "containers on docker0 cannot reach each other, except on linked ports",
    ],
    [
      isPublic,
      "bip",
      settingOf(settings, "bip") ?? subnet ?? "",
      "containers on docker0 have public addresses, but the lab needs private ones",
    ],
    [
      !writesRules,
      "iptables",
      "false",
      "the engine writes no firewall rules: outbound packets keep their private address, and bridges are not isolated",
    ],
    [
      // An engine with `iptables: false` reports masquerading as off for every network, so do not
      // report `ip-masq: false` as a second problem on such an engine.
      writesRules && option("enable_ip_masquerade") === "false",
      "ip-masq",
      "false",
      "packets leaving docker0 keep their private address, to which the outside has no route",
    ],
    [
      mapsUsers,
      "userns-remap",
      settingOf(settings, "userns-remap") ?? "default",
      "containers cannot use the host's network, and practice nodes lack the privileges they need",
    ],
  ];
  const unfit = new Map<EngineSetting, Finding>();
  for (const [applies, name, value, why] of cases) {
    const what = `the engine runs with ${name}: ${value}`;
    const details = {
      why,
      fix: fixOf(settings, name, value),
      caution: engineRestartAdvice(settings).caution,
    };
    if (applies) unfit.set(name, problem("engine-setting", what, details));
  }
  return unfit;
}

function fixOf(settings: EngineSettings, name: string, value: string): string {
  const { command = [], daemon } = settings;
  const file = sh`${settings.file}`;
  // Removing the `bip` setting (docker0's address) is not enough: docker0 remains after the engine
  // stops, and a restarted engine reuses the bridge's old address. So the fix also deletes docker0.
  if (name === "bip") {
    const set =
      settingOf(settings, name) === undefined
        ? ""
        : `take "bip" out of ${file} or off the command line, `;
    return `${set}stop the engine, remove its bridge (ip link delete docker0), and start it: ${engineRestartAdvice(settings).fix}`;
  }
  const onCommandLine = command.some((word) => word.split("=")[0] === `--${name}`);
  const where = onCommandLine
    ? `--${name} off the command line of dockerd`
    : `"${name}": ${JSON.stringify(daemon[name] ?? value)} out of ${file}`;
  return `take ${where}, then restart the engine: ${engineRestartAdvice(settings).fix}`;
}

/**
 * Returns a finding for each engine setting in a host's facts that prevents labs from working.
 * Returns no findings for a non-Docker engine such as Podman, which does not have Docker's
 * settings.
 */
export const incompatibleSettingsIn = (facts: Facts): Map<EngineSetting, Finding> =>
  nonDockerEngineName(facts) === undefined
    ? incompatibleSettingFindings(engineInfo(facts), readEngineSettings(facts))
    : new Map();

/**
 * Checks the given settings on a host's engine. Returns a finding for each setting whose value
 * breaks labs. The finding's message also says what the setting breaks.
 */
export async function incompatibleSettingsOn(
  session: HostSession,
  settings: readonly EngineSetting[],
): Promise<Finding[]> {
  const facts = await factsOn(session, ENGINE_FACTS, SETTINGS_FACTS);
  const allUnfit = facts ? [...incompatibleSettingsIn(facts)] : [];
  const unfit = allUnfit.filter(([setting]) => settings.includes(setting));
  return unfit.map(([, each]) => ({ ...each, what: `${each.what}: ${each.why}` }));
}
