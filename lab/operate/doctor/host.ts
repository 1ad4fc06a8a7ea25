import { DEFAULT_VERSION, sourceVariables } from "../../../components/etcd/index.ts";
import {
  type ClusterLab,
  engineVariables,
  FIREWALL_FACTS,
  isClusterLab,
  peerVariables,
} from "../../../components/host/index.ts";
import {
  type FactScript,
  type Facts,
  type Finding,
  ok,
  ownerOf,
  problem,
  readFacts,
  shellScript,
  skipped,
  warning,
} from "../../../components/internal/index.ts";
import type { LabName } from "../../../stacks/labs/index.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { clusterSettings } from "../../../stacks/settings/etcdCluster.ts";
import { hostEngine, peersOf } from "../../../stacks/settings/hostNeeds.ts";
import { nameOnHosts, overlaySubnetOf } from "../../../stacks/settings/names.ts";
import { LOOK_SEC, obstaclesIn } from "../../../stacks/settings/obstacles.ts";
import { type OverlayLab, overlayOf } from "../../../stacks/settings/placement.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import type { HostSettings } from "../../../stacks/values/fields.ts";
import { engineInfo, lacksClusterStores } from "../../hosts/engineInfo.ts";
import { SETTINGS_FACTS } from "../../hosts/engineSettings.ts";
import {
  certificateFacts,
  certificatesOf,
  judgeCertificates,
} from "../../hosts/etcd/certificates.ts";
import { remountAdvice } from "../../hosts/remount.ts";
import { runOrDiagnoseSsh } from "./access.ts";
import { judgeAddresses, reservationFacts } from "./addresses.ts";
import { judgeDirectRouting } from "./directRouting.ts";
import { engineGone, judgeEngine } from "./engine.ts";
import { inspectEngineAccess } from "./engineAccess.ts";
import { judgeEngineSettings } from "./engineSettings.ts";
import { findingsOn } from "./finding.ts";
import { judgeFirewall } from "./firewall.ts";
import { HOST_FACTS, SYSTEM_FACTS } from "./hostFacts.ts";
import { installationFacts, isRepairPending } from "./installation.ts";
import { explainRefusal } from "./loginSettings.ts";
import { needEngine } from "./needs.ts";
import { judgeSshLimit } from "./sshLimit.ts";
import { judgeProxies, judgeSystem } from "./system.ts";
import { swarmMigrationAdvice } from "./wayToSwarm.ts";

/** A host that the doctor inspects over SSH, and the labs that the environment runs on the host. */
export interface PlannedHost {
  readonly name: string;
  /** The address at which the other hosts reach this host. */
  readonly address: string;
  readonly access: HostAccess;
  readonly labs: readonly LabName[];
  /** The host's entry in `dockernet:hosts`; undefined for a practice node. */
  readonly settings?: HostSettings | undefined;
}

/** The result of inspecting a host. `facts` is undefined if the SSH login or the script failed. */
export interface HostInspection {
  readonly host: PlannedHost;
  readonly facts?: Facts;
  /** The start and end of the inspection by the workstation's clock, in seconds since 1970. */
  readonly between: readonly [number, number];
  readonly findings: readonly Finding[];
}

const component = (path: string) => new URL(`../../../components/${path}`, import.meta.url);
const now = () => Date.now() / 1_000;

interface Circumstances {
  /** True if a previous `pulumi up` has already deployed to the environment's hosts. */
  readonly up: boolean;
  /** True if the host's engine would hang, because etcd, its cluster store, has no quorum. */
  readonly hangs?: boolean;
  /** True if the lab `overlay` has already connected an engine to etcd. */
  readonly isOverlayRunning?: boolean;
}

/** Inspects a host over SSH, and returns the host's facts and the findings derived from them. */
export async function inspectPlannedHost(
  config: Config,
  host: PlannedHost,
  circumstances: Circumstances,
): Promise<HostInspection> {
  const { up, hangs, isOverlayRunning = false } = circumstances;
  const began = now();
  const scripts = [
    ...(hangs ? [SYSTEM_FACTS] : engineScripts(config, host)),
    FIREWALL_FACTS,
    ...memberScripts(config, host, up),
  ];
  const entered = await runOrDiagnoseSsh(host.access, shellScript(scripts));
  const between = [began, now()] as const;
  if ("refused" in entered)
    return {
      host,
      between,
      findings: findingsOn(host.name, [explainRefusal(entered, host.settings)]),
    };
  const facts = readFacts(entered.printed);
  const overlay = overlayOf(host.labs);
  const usesEngine = needEngine(host.labs);
  const isTooNew = lacksClusterStores(engineInfo(facts)?.ServerVersion);
  const storeEngineFix = isTooNew ? swarmMigrationAdvice(config, isOverlayRunning) : ON_THE_HOST;
  // Skip the access check if `up` is about to install the engine, because the installation also
  // gives the user access.
  const hasEngine = usesEngine && engineInfo(facts) !== undefined && !isRepairPending(facts);
  const findings = [ok("ssh", loginSucceeded(host.access))];
  findings.push(...(await judgeSshLimit(host.name, host.access, facts)));
  if (hangs) findings.push(skipped("engine", "engine not checked: it waits for a quorum of etcd"));
  else findings.push(...judgeHost(facts, host.labs));
  if (hasEngine) findings.push(...(await inspectEngineAccess(config, host.name, host.access)));
  for (const lab of checkedLabs(host.labs))
    findings.push(...judgeChecks(facts, lab, storeEngineFix));
  if (overlay) findings.push(...judgeOverlaySubnet(obstaclesIn(facts), config, overlay));
  findings.push(...judgeDirectRouting(facts, config, host.name));
  // Skip the search for name, subnet and port conflicts on a host without an engine, where `up`
  // does that search after installing Docker.
  if (usesEngine && !hangs && !isBare(facts))
    findings.push(...judgeAddresses(config, obstaclesIn(facts), host.name));
  if (usesEngine) findings.push(...judgeNoise(host.access, entered.noise));
  // The address in etcd's certificate is not checked, because `up` issues a new certificate if the
  // host's address changes.
  findings.push(...judgeCertificates(certificatesOf(facts)));
  return { host, facts, between, findings: findingsOn(host.name, findings) };
}

const isBare = (facts: Facts): boolean => facts.get("engine.absent") !== undefined;

const loginSucceeded = ({ user, address, jump }: HostAccess): string =>
  `${user}@${address} accepts the SSH login${jump ? `, through jump host ${jump.address}` : ""}`;

const limitOf = ({ slowness = 1 }: HostAccess) => ({
  LOOK_SEC: String(Number(LOOK_SEC) * Math.ceil(slowness)),
});

/**
 * Returns a script that runs the named preflight checks of a component (look.sh). The script prints
 * each result under the key `check.PART.NAME`, where PART identifies the component's script and
 * NAME the check.
 */
const checksOf = (
  part: Part,
  path: string,
  names: string,
  variables: FactScript["variables"],
): FactScript => ({
  script: component(path),
  variables,
  call: `look ${names} | sed 's/^[a-z]*\\./&${part}./'`,
});

/**
 * Returns the scripts that inspect a host and its engine: the doctor's probes, and the preflight
 * checks of the components that use the engine.
 */
function engineScripts(config: Config, { name, address, labs, access }: PlannedHost): FactScript[] {
  const overlay = overlayOf(labs);
  const source = hostEngine(config, name);
  const OWNER = ownerOf(config.identity);
  if (!source) return [HOST_FACTS, SETTINGS_FACTS];
  const limit = limitOf(access);
  const swarm = { ADDRESS: address, DATA_ADDRESS: address, ...limit };
  const scripts = [
    HOST_FACTS,
    SETTINGS_FACTS,
    installationFacts(config),
    checksOf("install", "host/docker/engine.sh", "install peers", {
      OWNER,
      ...engineVariables(source),
      ...peerVariables(peersOf(config, name)),
      ...limit,
    }),
  ];
  if (overlay === "swarm")
    scripts.push(checksOf("swarm", "swarm/cluster/node.sh", "engine address", swarm));
  if (overlay === "overlay")
    scripts.push(checksOf("store", "overlay/engine/engine.sh", "engine settings", limit));
  scripts.push(reservationFacts(config, name, overlay ? [overlaySubnetOf(config, overlay)] : []));
  return scripts;
}

function memberScripts(
  config: Config,
  { name, address, access }: PlannedHost,
  up: boolean,
): FactScript[] {
  const cluster = clusterSettings(config);
  if (!cluster) return [];
  const { supervisor, archive, clientPort, peerPort, metricsPort } = cluster;
  const memberName = nameOnHosts(config, name);
  const member = checksOf(
    "member",
    "etcd/scripts/member.sh",
    `programs supervisor address owner ports $SOURCE${up ? "" : " data"}`,
    {
      NAME: memberName,
      ADDRESS: address,
      CLIENT_PORT: String(clientPort),
      PEER_PORT: String(peerPort),
      METRICS_PORT: String(metricsPort ?? ""),
      TOKEN: "",
      OWNER: ownerOf(config.identity),
      SUPERVISOR: supervisor,
      ...sourceVariables(archive && { kind: "archive", ...archive }),
      ...limitOf(access),
    },
  );
  return [member, certificateFacts(memberName)];
}

/**
 * Checks that a host reached over SSH meets the labs' requirements: root, writable folders, engine,
 * kernel, disk, memory and proxies.
 */
export function judgeHost(facts: Facts, labs: readonly LabName[]): Finding[] {
  const [uid, user] = facts.get("user")?.split(" ") ?? [];
  const isRoot = uid === "0";
  const root = isRoot
    ? ok("root", "scripts run as root")
    : problem(
        "root",
        `scripts run as ${user}, but they need root`,
        "set sudo: true, or user: root",
      );
  const unwritable = facts.all("unwritable").map((folder) =>
    problem("read-only", `${folder} is on a file system that is mounted read-only`, {
      why: "etcd, its data and the engine's settings are written there",
      ...remountAdvice(folder),
    }),
  );
  return [
    root,
    ...(isRoot ? unwritable : []),
    ...judgeHostEngine(facts, labs),
    ...judgeSystem(facts, labs, isBare(facts)),
    ...judgeProxies(facts),
  ];
}

function judgeHostEngine(facts: Facts, labs: readonly LabName[]): Finding[] {
  if (isRepairPending(facts)) {
    const what = "the engine that this environment installed is gone or incomplete";
    return [
      warning(
        "engine",
        what,
        "run npm start for this environment, which installs the engine again",
      ),
    ];
  }
  if (!isBare(facts))
    return [
      ...judgeEngine(facts, labs),
      ...judgeEngineSettings(facts, labs),
      ...judgeFirewall(facts),
    ];
  if (!needEngine(labs)) return [ok("engine", "it has no engine, and needs none")];
  // If an uninstalled Docker engine has left its systemd unit behind, `up` does not install a new
  // engine, so report the missing dockerd.
  if (facts.get("installation") === "none") return [engineGone(facts)];
  return [ok("engine", "it has no engine yet; up installs one")];
}

/** Names a component script whose preflight checks the doctor runs on a host. */
type Part = "install" | "member" | "store" | "swarm";

const PARTS: Readonly<Record<ClusterLab, readonly Part[]>> = {
  etcd: ["member"],
  overlay: ["install", "member", "store"],
  swarm: ["install", "swarm"],
};

/**
 * Returns the labs whose preflight checks apply to a host. All single-host labs have the same
 * check, whether Docker can be installed, so only one such lab is included. None is included if an
 * overlay or swarm lab already runs that check.
 */
function checkedLabs(labs: readonly LabName[]): LabName[] {
  const installing = overlayOf(labs) ? [] : labs.filter((lab) => needEngine([lab])).slice(0, 1);
  return [...labs.filter(isClusterLab), ...installing];
}

const ON_THE_HOST = "correct this on the host, then try again";
const ADDRESS_FIX =
  "set its address to one that ip address shows on the host; " +
  "behind NAT, the address for SSH belongs in sshAddress";
/** Returns the fix for each failed preflight check, by component and by the check's name. */
const fixesIn = (
  lab: LabName,
  storeEngineFix: string,
): Readonly<Record<Part, Readonly<Record<string, string>>>> => ({
  install: {
    install: "correct this on the host, or install Docker there yourself",
    peers: "correct this on the host, then restart its engine, which stops its containers",
  },
  member: {
    programs: "install iproute2 and util-linux",
    supervisor: `set dockernet:${lab}.supervisor: nohup`,
    address: ADDRESS_FIX,
    owner: `set other ports in dockernet:${lab}, or work in the environment that owns the member`,
    ports: `set a free port in dockernet:${lab}.clientPort, peerPort or metricsPort, or stop what listens on the port; for Debian's own etcd: systemctl disable --now etcd`,
    package: `set dockernet:${lab}.archive.version, for example to ${DEFAULT_VERSION}`,
    archive:
      `install what is missing, ` +
      `or leave out dockernet:${lab}.archive for the distribution's package`,
    data:
      "log in to the Pulumi backend that has the member's state; " +
      "remove the data only if nobody needs it",
  },
  store: {
    engine: storeEngineFix,
    settings:
      "apt-get install python3; or correct /etc/docker/daemon.json, then systemctl restart docker, which stops its containers",
  },
  swarm: { engine: ON_THE_HOST, address: ADDRESS_FIX },
});

/**
 * True for the preflight checks that cannot give a result until `up` has fetched apt's package
 * lists and installed iproute2. `up` runs these checks itself afterwards.
 */
const awaitsPackage = (part: Part, name: string): boolean =>
  part === "member" && ["package", "ports"].includes(name);

export const judgeChecks = (facts: Facts, lab: LabName, storeEngineFix = ON_THE_HOST): Finding[] =>
  (isClusterLab(lab) ? PARTS[lab] : (["install"] as const)).flatMap((part) =>
    Object.entries(fixesIn(lab, storeEngineFix)[part]).flatMap(([name, fix]): Finding[] => {
      if (name === "engine" && isBare(facts)) return [];
      // If another environment owns the etcd member, skip the checks of etcd's ports and data.
      // Their fixes, to stop etcd and to remove its data, would harm that environment.
      if (["ports", "data"].includes(name) && facts.get("check.member.owner")) return [];
      const id = `${lab}-${name}`;
      const unseen = facts.get(`unseen.${part}.${name}`);
      if (unseen !== undefined && awaitsPackage(part, name))
        return [ok(id, `lab ${lab}, check ${name}: left to up`)];
      if (unseen !== undefined) return [skipped(id, unseen)];
      const said = facts.get(`check.${part}.${name}`);
      if (said === undefined) return [];
      return [said === "" ? ok(id, `lab ${lab}, check ${name}: passed`) : problem(id, said, fix)];
    }),
  );

/** Reports a problem if the login shell prints text (`noise`) before a command's output. */
function judgeNoise({ user, address }: HostAccess, noise: string): Finding[] {
  if (noise === "") return [];
  const said = JSON.stringify(noise.slice(0, 60));
  const why =
    "Docker reaches the engine through an SSH command, " +
    "and mistakes this output for the engine's answer";
  const fix =
    "print in interactive shells only; add this at the top of ~/.bashrc: " +
    "case $- in *i*) ;; *) return ;; esac";
  const what = `the login shell of ${user}@${address} prints ${said} before the output of a command`;
  return [problem("login-shell", what, { why, fix })];
}

const judgeOverlaySubnet = (obstacles: Facts, config: Config, lab: OverlayLab): Finding[] =>
  obstacles.all(`subnet/${overlaySubnetOf(config, lab)}`).map((what) =>
    problem(`${lab}-subnet`, what, {
      why:
        "containers on the overlay could not reach those addresses, " +
        "or the overlay would not come up",
      fix: `set another subnet in dockernet:${lab} network`,
    }),
  );
