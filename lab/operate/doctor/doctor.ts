import { ownerOf } from "../../../components/lib/util/identity.ts";
import { errorTail, run } from "../../../components/lib/util/run.ts";
import { vmName } from "../../../stacks/environment/unlabelled.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { parseHosts } from "../../../stacks/settings/config.ts";
import { displacementProblem } from "../../../stacks/settings/displaced.ts";
import type { HostSettings } from "../../../stacks/settings/fields.ts";
import { usesLocalEngine } from "../../../stacks/settings/hostNeeds.ts";
import { accessToOwn } from "../../../stacks/settings/hosts.ts";
import { labsOn, usesThisHost } from "../../../stacks/settings/placement.ts";
import { nodeNames } from "../../../stacks/settings/practiceNodes.ts";
import { publicAddresses } from "../../../stacks/settings/publicAddresses.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import { unusedSettings } from "../../../stacks/settings/unused.ts";
import { imageOrigin } from "../../../toolchain/baseImage.ts";
import { SETTINGS_FACTS } from "../../hosts/engineSettings.ts";
import { LabError } from "../../hosts/errors.ts";
import { type Facts, IMAGE_FACTS, readFacts, shellScript } from "../../hosts/facts.ts";
import { type Finding, ok, problem, skipped, warning } from "../../hosts/finding.ts";
import { FIREWALL_FACTS } from "../../hosts/firewall/read.ts";
import { expectedMachines, MACHINE_FACTS, parseMachines } from "../../hosts/machines.ts";
import { checkAgainstState, checkSettings, wrong } from "../state/checkSettings.ts";
import { isMisplaced } from "../state/engineIdentity.ts";
import { requireSettings } from "../state/environments.ts";
import { readSettingsFile } from "../state/settingsFile.ts";
import { lookAtAddresses } from "./addresses.ts";
import { judgeSize, lookBetween } from "./between.ts";
import { judgeDirectRouting } from "./directRouting.ts";
import { judgeEngine, judgeSelinux } from "./engine.ts";
import { judgeBuilds, judgeSettings } from "./engineSettings.ts";
import { fixedBy, found, HERE } from "./finding.ts";
import { judgeFirewall } from "./firewall.ts";
import { lookAtHost, type PlannedHost } from "./host.ts";
import { HOST_FACTS } from "./hostFacts.ts";
import { explainRefusal } from "./loginSettings.ts";
import { clusterSettings, labsHere, labsOfUser, needEngine, onContainers, onVms } from "./needs.ts";
import { judgePlacement } from "./placement.ts";
import { hasHadQuorum, judgeQuorum, memberStatesOf } from "./quorum.ts";
import { readDeployment, type StackInspection } from "./state.ts";
import { judgeStoredKeys } from "./storedKeys.ts";
import { judgeProxies, judgeRoot, judgeSystem } from "./system.ts";
import { judgeMachines, judgeVms, VM_FACTS } from "./vms.ts";
import { runsClusterStore } from "./wayToSwarm.ts";

const TIMEOUT_MS = 20_000;

/**
 * Checks whether an environment can come up on its hosts, and changes nothing. The variables in
 * `env` are passed to Pulumi, which reads the settings and the existing resources. A `quick` run
 * skips practice nodes that share this host's kernel and disk and have no certificates that could
 * expire. It only warns about hosts that are in use already: `up` repairs them, or says why it
 * cannot.
 */
export async function runDoctor(
  environment: string,
  env: NodeJS.ProcessEnv = {},
  { quick = false } = {},
): Promise<Finding[]> {
  const file = readSettingsFile(environment);
  if (file && file.problems.length > 0) return found("settings", [wrong(file.problems.join("\n"))]);
  const state = await readDeployment(environment, env);
  if (!state.settings) requireSettings(environment);
  // Pulumi prints nothing of a setting with a secret in it.
  const values = { ...file?.values, ...state.settings };
  const checked = checkSettings(environment, values);
  const pulumi = found("pulumi", state.findings);
  if ("wrong" in checked) return [...found("settings", [checked.wrong]), ...pulumi];
  if (state.findings.some(isMisplaced)) return pulumi;
  const given = { ...checked.config, given: Object.keys(values) };
  const displacement = displacementProblem(given, state.resources);
  if (displacement !== undefined)
    return [...found("settings", [problem("settings-lost", displacement)]), ...pulumi];
  const fitted = checkAgainstState(checked.config, state.resources);
  if ("wrong" in fitted) return [...found("settings", [fitted.wrong]), ...pulumi];
  const { config } = fitted;
  const own = config.hosts.length > 0;
  const skipsNodes = quick && !onVms(config) && !clusterSettings(config)?.tls;
  const hosts = own
    ? ownHosts(config, parseHosts(values.hosts))
    : practiceNodes(config, skipsNodes ? {} : state.hosts);
  const vms = onVms(config) ? hosts.map(({ name }) => name) : [];
  const [here, addresses, there] = await Promise.all([
    usesThisHost(config) || usesLocalEngine(config) ? lookHere(config, vms) : [],
    usesThisHost(config) ? lookAtAddresses(config) : [],
    lookThere(config, hosts, state),
  ]);
  const isInUse = ({ on = "" }: Finding) => Object.hasOwn(state.hosts, on);
  const size = own ? config.hosts.length : config.nodes.count;
  return [
    ...pulumi,
    ...found(HERE, [...here, ...(answers(here) ? addresses : [unknownAddresses])]),
    ...found(
      "settings",
      publicAddresses(config).map((what) => warning("public", what)),
    ),
    ...found(
      "settings",
      unusedSettings(given).map((what) => warning("unused-setting", what)),
    ),
    ...found("settings", judgePlacement(config)),
    ...found("settings", judgeStoredKeys(config.hosts)),
    ...(clusterSettings(config) ? found("settings", [judgeSize(size)]) : []),
    ...(own || onVms(config)
      ? there.flatMap((each) => (quick && isInUse(each) ? fixedBy([each]) : each))
      : fixedBy(there, `npm start -- ${environment} starts it again`)),
  ];
}

/** True unless a finding says that the engine is down. */
const answers = (here: readonly Finding[]): boolean =>
  !here.some(({ id, level }) => id === "engine" && level === "problem");

/** Only the engine knows which networks and ports are the environment's own. */
const unknownAddresses = skipped(
  "addresses",
  "addresses and ports could not be checked: the engine does not answer",
);

/** `vms` are the existing hosts that are virtual machines. */
async function lookHere(config: Config, vms: readonly string[]): Promise<Finding[]> {
  const labs = labsHere(config);
  const looks = [
    HOST_FACTS,
    IMAGE_FACTS,
    FIREWALL_FACTS,
    SETTINGS_FACTS,
    ...(onVms(config) ? [VM_FACTS, MACHINE_FACTS] : []),
  ];
  const input = shellScript(looks);
  const printed = await run("sh", ["-s"], { timeoutMs: TIMEOUT_MS, input }).catch((error) => {
    throw new LabError(`this host could not be inspected: ${errorTail(error, 1)}`);
  });
  const facts = readFacts(printed);
  // An engine on another host has that one's kernel, rules and disk.
  const local = /^unix:|^$/.test(process.env.DOCKER_HOST ?? "");
  if (!local) {
    const what = `kernel, firewall and disk not checked: the engine is on another host (${process.env.DOCKER_HOST})`;
    return [...judgeEngine(facts, labs), ...judgeProxies(facts), skipped("system", what)];
  }
  return [
    ...judgeHere(config, facts, vms),
    ...judgeDirectRouting(facts, config),
    ...(needEngine(labs) ? await judgeRegistry() : []),
  ];
}

/** Whether this host has all that the labs of an environment need of it. */
export function judgeHere(config: Config, facts: Facts, vms: readonly string[] = []): Finding[] {
  const labs = labsHere(config);
  return [
    ...judgeEngine(facts, labs),
    ...judgeSettings(facts, labs),
    ...judgeBuilds(facts, labs, config),
    ...judgeRoot(facts, labsOfUser(config)),
    ...judgeSystem(facts, labs),
    ...(onVms(config) ? judgeVms(facts, config.nodes.count) : []),
    ...(onContainers(config) ? judgeSelinux(facts) : []),
    ...judgeMachines(machinesNow(config, vms, facts), config.identity.stack),
    ...(needEngine(labs) ? judgeFirewall(facts) : []),
    ...judgeProxies(facts),
  ];
}

const machinesNow = ({ identity }: Config, hosts: readonly string[], facts: Facts) =>
  hosts.length === 0
    ? []
    : expectedMachines(
        new Map(hosts.map((host) => [host, vmName(identity, host)])),
        ownerOf(identity),
        parseMachines(facts),
      );

/**
 * Whether images are available where DOCKERNET_IMAGES is not set: Pulumi pulls them from a registry
 * then.
 */
async function judgeRegistry(): Promise<Finding[]> {
  const id = "images";
  if (process.env.DOCKERNET_IMAGES) return [];
  if ((await imageOrigin()) === "official") return [ok(id, "the image registry answers")];
  const why = "images would be pulled from Docker Hub";
  const fix = "npm run setup, which builds them from Debian packages";
  return [problem(id, "no image registry answers, and DOCKERNET_IMAGES is not set", { why, fix })];
}

async function lookThere(
  config: Config,
  hosts: readonly PlannedHost[],
  state: StackInspection,
): Promise<Finding[]> {
  const up = Object.keys(state.hosts).length > 0;
  const isOverlayRunning = runsClusterStore(state.resources);
  const asked = up && clusterSettings(config) && hasHadQuorum(state.resources) ? hosts : [];
  const memberStates = await memberStatesOf(asked.map(({ name, access }) => [name, access]));
  const refused = asked.flatMap(({ name, settings }) => {
    const memberState = memberStates.get(name);
    return typeof memberState === "object"
      ? found(name, [explainRefusal(memberState, settings)])
      : [];
  });
  const lost = judgeQuorum(config.identity.stack, memberStates);
  const answering = hosts.filter(({ name }) => !refused.some(({ on }) => on === name));
  const hangs = lost !== undefined && config.labs.includes("overlay");
  const looked = await Promise.all(
    answering.map((host) => lookAtHost(config, host, { up, hangs, isOverlayRunning })),
  );
  return [
    ...found(answering[0]?.name ?? HERE, lost ? [lost] : []),
    ...refused,
    ...looked.flatMap(({ findings }) => findings),
    ...(await lookBetween(looked, config)),
  ];
}

/** The user's hosts that a lab is on. One that is gone is not dialled. */
const ownHosts = (config: Config, listed: readonly HostSettings[]): PlannedHost[] =>
  config.hosts
    .map((host) => {
      const { name, address, gone } = host;
      const settings = listed.find((each) => each.name === name);
      return {
        name,
        address,
        settings,
        access: accessToOwn(host),
        labs: gone ? [] : labsOn(config, name),
      };
    })
    .filter(({ labs }) => labs.length > 0);

/** The practice nodes that already exist. */
const practiceNodes = (
  config: Config,
  hosts: Readonly<Record<string, HostAccess>>,
): PlannedHost[] =>
  nodeNames(config.nodes.count).flatMap((name) => {
    const access = hosts[name];
    return access ? [{ name, address: access.address, access, labs: labsOn(config, name) }] : [];
  });
