import { FIREWALL_FACTS } from "../../../components/host/index.ts";
import {
  errorTail,
  type Facts,
  type Finding,
  ok,
  ownerOf,
  problem,
  readFacts,
  run,
  shellScript,
  skipped,
  warning,
} from "../../../components/internal/index.ts";
import { vmName } from "../../../stacks/environment/unlabelled.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { parseHosts, settingPaths } from "../../../stacks/settings/config.ts";
import { lostSettingsProblem } from "../../../stacks/settings/displaced.ts";
import { clusterSettings } from "../../../stacks/settings/etcdCluster.ts";
import { usesLocalEngine } from "../../../stacks/settings/hostNeeds.ts";
import { accessToOwnHost } from "../../../stacks/settings/hosts.ts";
import { nameOnHosts } from "../../../stacks/settings/names.ts";
import { hostsOf, labsOn, usesWorkstation } from "../../../stacks/settings/placement.ts";
import { nodeNames } from "../../../stacks/settings/practiceNodes.ts";
import { publicAddressWarnings } from "../../../stacks/settings/publicAddresses.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import { unusedSettings } from "../../../stacks/settings/unused.ts";
import type { HostSettings } from "../../../stacks/values/fields.ts";
import { imageOrigin } from "../../../toolchain/baseImage.ts";
import { SETTINGS_FACTS } from "../../hosts/engineSettings.ts";
import { LabError } from "../../hosts/errors.ts";
import { IMAGE_FACTS } from "../../hosts/facts.ts";
import { expectedMachines, MACHINE_FACTS, parseMachines } from "../../hosts/machines.ts";
import {
  checkAgainstState,
  checkSettings,
  invalidSettingsFinding,
} from "../state/checkSettings.ts";
import { isEngineOrStateMismatch } from "../state/engineIdentity.ts";
import { requireSettings } from "../state/environments.ts";
import { readSettingsFile } from "../state/settingsFile.ts";
import { inspectLocalAddresses } from "./addresses.ts";
import { inspectApplication } from "./application.ts";
import { inspectBetweenHosts, judgeClusterSize } from "./between.ts";
import { judgeDirectRouting } from "./directRouting.ts";
import { judgeEngine, judgeSelinux } from "./engine.ts";
import { judgeBuilds, judgeEngineSettings } from "./engineSettings.ts";
import { findingsOn, lowerToWarnings, WORKSTATION_LABEL } from "./finding.ts";
import { judgeFirewall } from "./firewall.ts";
import { inspectPlannedHost, type PlannedHost } from "./host.ts";
import { HOST_FACTS } from "./hostFacts.ts";
import { explainRefusal } from "./loginSettings.ts";
import {
  labsOnWorkstation,
  labsRunAsCurrentUser,
  needEngine,
  onContainers,
  onVms,
} from "./needs.ts";
import { judgePlacement } from "./placement.ts";
import { hasHadQuorum, judgeQuorum, memberStatesOf, membersInState } from "./quorum.ts";
import { readDeployment, type StackInspection } from "./state.ts";
import { judgeStoredKeys } from "./storedKeys.ts";
import { judgeBridgeFilter, judgeProxies, judgeRoot, judgeSystem } from "./system.ts";
import { judgeMachines, judgeVms, VM_FACTS } from "./vms.ts";
import { runsClusterStore } from "./wayToSwarm.ts";

const TIMEOUT_MS = 20_000;

/**
 * Checks whether an environment can be deployed on its hosts, without changing anything. The
 * variables in `env` are passed to Pulumi, which reads the settings and the existing resources.
 *
 * A `quick` run skips practice nodes that share the workstation's kernel and disk and have no
 * certificates that could expire. A `quick` run also lowers problems on hosts that are already in
 * use to warnings, because `up` either repairs those hosts or explains why it cannot.
 */
export async function runDoctor(
  environment: string,
  env: NodeJS.ProcessEnv = {},
  { quick = false } = {},
): Promise<Finding[]> {
  const file = readSettingsFile(environment);
  if (file && file.problems.length > 0)
    return findingsOn("settings", [invalidSettingsFinding(file.problems.join("\n"))]);
  const state = await readDeployment(environment, env);
  if (!state.settings) requireSettings(environment);
  // Pulumi does not print a setting that contains a secret, so fall back to the settings file.
  const values = { ...file?.values, ...state.settings };
  const checked = checkSettings(environment, values);
  const pulumi = findingsOn("pulumi", state.findings);
  if ("wrong" in checked) return [...findingsOn("settings", [checked.wrong]), ...pulumi];
  if (state.findings.some(isEngineOrStateMismatch)) return pulumi;
  const given = { ...checked.config, given: settingPaths(values) };
  const displacement = lostSettingsProblem(given, state.resources);
  if (displacement !== undefined)
    return [...findingsOn("settings", [problem("settings-lost", displacement)]), ...pulumi];
  const fitted = checkAgainstState(checked.config, state.resources);
  if ("wrong" in fitted) return [...findingsOn("settings", [fitted.wrong]), ...pulumi];
  const { config } = fitted;
  const hasOwnHosts = config.hosts.length > 0;
  const skipsNodes = quick && !onVms(config) && !clusterSettings(config)?.tls;
  const hosts = hasOwnHosts
    ? ownHosts(config, parseHosts(values.hosts))
    : practiceNodes(config, skipsNodes ? {} : state.hosts);
  const vms = onVms(config) ? hosts.map(({ name }) => name) : [];
  const [localFindings, addressFindings, hostFindings] = await Promise.all([
    usesWorkstation(config) || usesLocalEngine(config) ? inspectWorkstation(config, vms) : [],
    usesWorkstation(config) ? inspectLocalAddresses(config) : [],
    inspectHosts(config, hosts, state),
  ]);
  // Leave out a host that has a problem, instead of waiting for that host a second time.
  const hasProblemOn = (host: string) =>
    hostFindings.some(({ on, level }) => on === host && level === "problem");
  const existingHosts = hasOwnHosts ? hosts : practiceNodes(config, state.hosts);
  const soundHosts = existingHosts.filter(({ name }) => !hasProblemOn(name));
  const appFindings = await inspectApplication(config, soundHosts, state.resources);
  const isInUse = ({ on = "" }: Finding) => Object.hasOwn(state.hosts, on);
  const size = hasOwnHosts ? config.hosts.length : config.nodes.count;
  const addresses = engineResponds(localFindings) ? addressFindings : [unknownAddresses];
  const settingsFindings = [
    ...publicAddressWarnings(config).map((what) => warning("public", what)),
    ...unusedSettings(given).map((what) => warning("unused-setting", what)),
    ...judgePlacement(config),
    ...judgeStoredKeys(config.hosts),
  ];
  if (clusterSettings(config)) settingsFindings.push(judgeClusterSize(size));

  const findings = [
    ...pulumi,
    ...findingsOn(WORKSTATION_LABEL, [...localFindings, ...addresses]),
    ...findingsOn("settings", settingsFindings),
    ...findingsOn("app", appFindings),
  ];
  if (hasOwnHosts || onVms(config)) {
    findings.push(
      ...hostFindings.flatMap((each) => (quick && isInUse(each) ? lowerToWarnings([each]) : each)),
    );
  } else {
    findings.push(...lowerToWarnings(hostFindings, `npm start -- ${environment} starts it again`));
  }
  return findings;
}

/** True unless one of the findings reports that the Docker engine is unusable. */
const engineResponds = (findings: readonly Finding[]): boolean =>
  !findings.some(({ id, level }) => id === "engine" && level === "problem");

/**
 * The finding that replaces the address checks while the engine is down. Without the engine, the
 * environment's own networks and ports cannot be told from conflicting ones.
 */
const unknownAddresses = skipped(
  "addresses",
  "addresses and ports could not be checked: the engine does not answer",
);

/** Inspects the workstation. `vms` names the existing practice nodes that are virtual machines. */
async function inspectWorkstation(config: Config, vms: readonly string[]): Promise<Finding[]> {
  const labs = labsOnWorkstation(config);
  const scripts = [HOST_FACTS, IMAGE_FACTS, FIREWALL_FACTS, SETTINGS_FACTS];
  if (onVms(config)) scripts.push(VM_FACTS, MACHINE_FACTS);
  const input = shellScript(scripts);
  const printed = await run("sh", ["-s"], { timeoutMs: TIMEOUT_MS, input }).catch((error) => {
    throw new LabError(`this host could not be inspected: ${errorTail(error, 1)}`);
  });
  const facts = readFacts(printed);
  // If DOCKER_HOST points to another host, skip the checks of the workstation's kernel, firewall
  // and disk, because the Docker engine does not use them.
  const local = /^unix:|^$/.test(process.env.DOCKER_HOST ?? "");
  if (!local) {
    const what =
      `kernel, firewall and disk not checked: ` +
      `the engine is on another host (${process.env.DOCKER_HOST})`;
    return [...judgeEngine(facts, labs), ...judgeProxies(facts), skipped("system", what)];
  }
  return [
    ...judgeWorkstation(config, facts, vms),
    ...judgeDirectRouting(facts, config),
    ...(needEngine(labs) ? await judgeRegistry() : []),
  ];
}

/** Checks that the workstation meets all the requirements of the environment's labs. */
export function judgeWorkstation(
  config: Config,
  facts: Facts,
  vms: readonly string[] = [],
): Finding[] {
  const labs = labsOnWorkstation(config);
  const findings = [
    ...judgeEngine(facts, labs),
    ...judgeEngineSettings(facts, labs),
    ...judgeBuilds(facts, labs, config),
    ...judgeRoot(facts, labsRunAsCurrentUser(config)),
    ...judgeSystem(facts, labs),
  ];
  if (onVms(config)) findings.push(...judgeVms(facts, config.nodes.count));
  if (onContainers(config)) findings.push(...judgeSelinux(facts));
  const labsOnNodes = labs.filter((lab) => hostsOf(config, lab) !== undefined);
  if (onContainers(config) && needEngine(labsOnNodes)) findings.push(...judgeBridgeFilter(facts));
  findings.push(...judgeMachines(machinesNow(config, vms, facts), config.identity.stack));
  if (needEngine(labs)) findings.push(...judgeFirewall(facts));
  findings.push(...judgeProxies(facts));
  return findings;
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
 * Checks that an image registry responds. The check applies only if DOCKERNET_IMAGES is not set,
 * because Pulumi then pulls the images from a registry.
 */
async function judgeRegistry(): Promise<Finding[]> {
  const id = "images";
  if (process.env.DOCKERNET_IMAGES) return [];
  if ((await imageOrigin()) === "official") return [ok(id, "the image registry answers")];
  const why = "images would be pulled from Docker Hub";
  const fix = "npm run setup, which builds the images from Debian packages";
  return [problem(id, "no image registry answers, and DOCKERNET_IMAGES is not set", { why, fix })];
}

async function inspectHosts(
  config: Config,
  hosts: readonly PlannedHost[],
  state: StackInspection,
): Promise<Finding[]> {
  const up = Object.keys(state.hosts).length > 0;
  const isOverlayRunning = runsClusterStore(state.resources);
  const asked = up && clusterSettings(config) && hasHadQuorum(state.resources) ? hosts : [];
  const memberStates = await memberStatesOf(
    asked.map(({ name, access }) => ({ name: nameOnHosts(config, name), on: name, access })),
  );
  const refused = asked.flatMap(({ name, settings }) => {
    const memberState = memberStates.get(name);
    return typeof memberState === "object"
      ? findingsOn(name, [explainRefusal(memberState, settings)])
      : [];
  });
  const lost = judgeQuorum(config.identity.stack, memberStates);
  const quorumFindings = lost ? [lost] : [];
  const unread = membersInState(memberStates, "unknown").flatMap((name) =>
    findingsOn(name, [skipped("etcd-quorum", "cannot tell whether its etcd member has a quorum")]),
  );
  const answering = hosts.filter(({ name }) => !refused.some(({ on }) => on === name));
  const hangs = lost !== undefined && config.labs.includes("overlay");
  const looked = await Promise.all(
    answering.map((host) => inspectPlannedHost(config, host, { up, hangs, isOverlayRunning })),
  );
  return [
    ...findingsOn(answering[0]?.name ?? WORKSTATION_LABEL, quorumFindings),
    ...refused,
    ...unread,
    ...looked.flatMap(({ findings }) => findings),
    ...(await inspectBetweenHosts(looked, config)),
  ];
}

/**
 * Returns the user's own hosts that run at least one lab. Hosts that are marked `gone` are left
 * out, so the doctor does not try to connect to them.
 */
const ownHosts = (config: Config, listed: readonly HostSettings[]): PlannedHost[] =>
  config.hosts
    .map((host) => {
      const { name, address, gone } = host;
      const settings = listed.find((each) => each.name === name);
      return {
        name,
        address,
        settings,
        access: accessToOwnHost(host),
        labs: gone ? [] : labsOn(config, name),
      };
    })
    .filter(({ labs }) => labs.length > 0);

/** Returns the environment's practice nodes that a previous update has already created. */
const practiceNodes = (
  config: Config,
  hosts: Readonly<Record<string, HostAccess>>,
): PlannedHost[] =>
  nodeNames(config.nodes.count).flatMap((name) => {
    const access = hosts[name];
    return access ? [{ name, address: access.address, access, labs: labsOn(config, name) }] : [];
  });
