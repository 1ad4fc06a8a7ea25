import type { EngineSetting } from "../../components/lib/util/dockerNames.ts";
import { privateRange } from "./addresses.ts";
import { type EngineInfo, engineInfo, otherEngine } from "./engineInfo.ts";
import {
  type EngineSettings,
  readEngineSettings,
  restartOf,
  SETTINGS_FACTS,
  settingOf,
} from "./engineSettings.ts";
import { ENGINE_FACTS, type Facts, factsOn } from "./facts.ts";
import { type Finding, problem } from "./finding.ts";
import type { HostSession } from "./session.ts";
import { sh } from "./shell.ts";

const DEFAULT = "bridge";
const BRIDGE_OPTION = "com.docker.network.bridge";

/** Returns a finding for each setting of an engine that breaks labs. */
function unfitOf(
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
      // An engine that writes no rules reports this for each of its networks.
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
      caution: restartOf(settings).caution,
    };
    if (applies) unfit.set(name, problem("engine-setting", what, details));
  }
  return unfit;
}

function fixOf(settings: EngineSettings, name: string, value: string): string {
  const { command = [], daemon } = settings;
  const file = sh`${settings.file}`;
  // docker0 outlives its engine, and the next engine keeps the bridge's address.
  if (name === "bip") {
    const set =
      settingOf(settings, name) === undefined
        ? ""
        : `take "bip" out of ${file} or off the command line, `;
    return `${set}stop the engine, remove its bridge (ip link delete docker0), and start it: ${restartOf(settings).fix}`;
  }
  const onCommandLine = command.some((word) => word.split("=")[0] === `--${name}`);
  const where = onCommandLine
    ? `--${name} off the command line of dockerd`
    : `"${name}": ${JSON.stringify(daemon[name] ?? value)} out of ${file}`;
  return `take ${where}, then restart the engine: ${restartOf(settings).fix}`;
}

/**
 * The settings that break labs, from the facts of a host. Other engines than Docker's do not have
 * its settings.
 */
export const unfitIn = (facts: Facts): Map<EngineSetting, Finding> =>
  otherEngine(facts) === undefined
    ? unfitOf(engineInfo(facts), readEngineSettings(facts))
    : new Map();

/** Returns those of these settings that a host's engine has, each with its effect. */
export async function unfitOn(
  session: HostSession,
  settings: readonly EngineSetting[],
): Promise<Finding[]> {
  const facts = await factsOn(session, ENGINE_FACTS, SETTINGS_FACTS);
  const unfit = [...(facts ? unfitIn(facts) : [])].filter(([setting]) =>
    settings.includes(setting),
  );
  return unfit.map(([, each]) => ({ ...each, what: `${each.what}: ${each.why}` }));
}
