import { failureTolerance } from "../../../components/etcd/index.ts";
import {
  type Finding,
  hostOf,
  markAsPlaced,
  problem,
  runOn,
  type Shell,
  sh,
  skipped,
  withHostInFixes,
} from "../../../components/internal/index.ts";
import { clusterStore, lacksEngine } from "../../hosts/engineInfo.ts";
import {
  engineRestartAdvice,
  engineSettingsByHost,
  gossipProblems,
} from "../../hosts/engineSettings.ts";
import { hostCertificates, judgeCertificates } from "../../hosts/etcd/certificates.ts";
import { etcdStorageProblems, readEtcdStorage } from "../../hosts/etcd/room.ts";
import { etcdStopped, etcdVersion, hasQuorum, storedNetwork } from "../../hosts/etcd.ts";
import { ignoreProbeError, ProbeError } from "../../hosts/probeError.ts";
import { hasStore } from "../declared/outputs.ts";
import {
  type EnvironmentContext,
  type EnvironmentHost,
  environmentHost,
  upWithRefreshCommand,
} from "./context.ts";

/**
 * Reports a host that cannot run commands. If the host's VM has a fault, reports that fault
 * instead.
 */
async function reachFaults({ session, name, machine }: EnvironmentHost): Promise<Finding[]> {
  if ((await session.readOrUndefined(["true"])) !== undefined) return [];
  const vmFaults = (await machine?.()) ?? [];
  if (vmFaults.length > 0) return vmFaults;
  const what =
    `${name} does not answer by SSH: ` +
    "the host is off, another machine has its address, or its host key has changed";
  return [skipped("ssh", what)];
}

/**
 * Returns the faults that prevent any further inspection of a host: the host is unreachable, or the
 * host's Docker engine does not respond.
 */
export async function hostFaults(host: EnvironmentHost): Promise<Finding[]> {
  const { session, on } = host;
  const unreached = await reachFaults(host);
  if (unreached.length > 0) return unreached;
  if (await lacksEngine(session)) return [];
  try {
    await Promise.all([session.containers(), session.networks()]);
    return [];
  } catch (error) {
    if (!(error instanceof ProbeError)) throw error;
    const isEngineRunning = await session.containers().then(Boolean, () => false);
    const fix = isEngineRunning ? undefined : "systemctl start docker";
    return withHostInFixes(on, [skipped("engine", error.message, fix)]);
  }
}

/**
 * Drops the findings about running engines that do not respond, if etcd has a problem too. An
 * engine cannot list its networks while its cluster store is down, so the engine's failure is a
 * consequence and not a second cause.
 */
export function withoutWaitingEngines(findings: readonly Finding[]): Finding[] {
  const isStoreDown = findings.some(
    ({ id, level }) => id.startsWith("etcd-") && level === "problem",
  );
  return findings.filter(({ id, fix }) => !(isStoreDown && id === "engine" && fix === undefined));
}

/**
 * Reports problems that keep an environment's Docker engines from gossiping with each other, even
 * though each engine responds.
 */
export async function gossipFaults(hosts: readonly EnvironmentHost[]): Promise<Finding[]> {
  const engines = await engineSettingsByHost(hosts.filter(({ on }) => on !== undefined));
  const found = gossipProblems(engines);
  return [...engines].flatMap(([name, settings]) => {
    const { fix, caution } = engineRestartAdvice(settings);
    return (found.get(name) ?? []).map((what) =>
      problem("engine-gossip", what, { fix: runOn(name, fix), caution }),
    );
  });
}

/**
 * Returns the faults of the etcd member on a host, and reports if the host's Docker engine lacks
 * its cluster store setting.
 */
export async function memberFaults(
  context: EnvironmentContext,
  host: EnvironmentHost,
): Promise<Finding[]> {
  const { session, name, on } = host;
  const members = membersOf(context);
  const member = members.find((each) => each.on === on);
  if (!member) return [];
  const unreached = await reachFaults(host);
  if (unreached.length > 0) return unreached;
  const room = await readEtcdStorage(session, member.name, members);
  const answers = await Promise.all(members.map((each) => etcdVersion(member, each.client)));
  const silent = members.filter((_, index) => answers[index] === undefined);
  const fixes = storageFixes(
    context.environment,
    name,
    lostDataFix(context.environment, members, silent, member),
  );
  const storageFaults = withHostInFixes(name, room ? etcdStorageProblems(room) : []).map(
    (found) => ({
      ...found,
      ...problem(found.id, `etcd on ${name}: ${found.what}`, fixes[found.id]),
    }),
  );
  const stopped = await stoppedFaults(context, host, member.name);
  if (stopped.length > 0) return storageFaults.length > 0 ? storageFaults : stopped;
  const stoppedPeers = await Promise.all(
    silent.map((each) => stoppedFaults(context, environmentHost(context, each.on), each.name)),
  );
  const certificates = judgeCertificates(
    (await hostCertificates(member)) ?? [],
    addressOf(member.client),
  );
  const store = hasStore(context.outputs, name) ? await clusterStore(session) : undefined;

  const faults = [...storageFaults, ...stoppedPeers.flat()];
  for (const finding of certificates) {
    if (finding.level === "problem") faults.push({ ...finding, what: `${name}: ${finding.what}` });
  }
  const quorum = await hasQuorum(member);
  if (quorum === undefined)
    faults.push(skipped("unseen", `cannot tell whether the member ${member.name} has a quorum`));
  if (quorum === false) {
    const counts = describeQuorumCounts(members.length, members.length - silent.length);
    const fact = `the member ${member.name} has no quorum: ${counts}`;
    const advice =
      "If the other members have lost their data for good, " +
      `run npx lab recover ${context.environment} --from ${member.on}`;
    // A forced recovery can lose writes, and members that answer have their data.
    const what = silent.length > 0 ? `${fact}. ${advice}` : fact;
    faults.push(problem("etcd-quorum", what));
  }
  for (const peer of silent) {
    const what = `the member ${peer.name} does not answer ${name} at ${peer.client}`;
    faults.push(problem("etcd-silent", what));
  }
  if (store?.url === "") {
    const what = `the engine of ${name} has no cluster store, so it cannot see the other hosts' networks`;
    faults.push(problem("engine-store", what, upWithRefreshCommand(context)));
  }
  return faults;
}

async function stoppedFaults(
  context: EnvironmentContext,
  { session, name }: EnvironmentHost,
  member: string,
): Promise<Finding[]> {
  if (!(await etcdStopped({ name: member, session }))) return [];
  const unit = `dockernet-etcd-${member}`;
  const hasUnit = (await session.readOrUndefined(["systemctl", "cat", unit])) !== undefined;
  const fix = hasUnit ? runOn(name, sh`systemctl start ${unit}`) : upWithRefreshCommand(context);
  return [
    problem(
      "etcd-stopped",
      `etcd is not running on ${name}, so it does not count towards the quorum`,
      fix,
    ),
  ];
}

const addressOf = (url: string): string => URL.parse(url)?.hostname ?? "";

export type Member = ReturnType<typeof membersOf>[number];

/**
 * Returns the command that repairs an etcd member whose data is lost. The command depends on
 * whether the cluster still has a quorum, and on whether any other member responds.
 */
function lostDataFix(
  environment: string,
  members: readonly Member[],
  silent: readonly Member[],
  damaged: Member,
): Shell {
  if (silent.length <= failureTolerance(members.length))
    return markAsPlaced(sh`npx lab recover ${environment}`);
  const survivor = members.find((each) => each !== damaged && !silent.includes(each));
  const restore = markAsPlaced(sh`npx lab restore ${environment}`);
  return survivor
    ? markAsPlaced(
        sh`npx lab recover ${environment} --from ${survivor.on}, or from a backup: ${restore}`,
      )
    : restore;
}

const storageFixes = (
  environment: string,
  host: string,
  withoutData: Shell,
): Readonly<Record<string, Shell>> => ({
  "etcd-free": runOn(
    host,
    sh`free disk space, for example with journalctl --vacuum-size=50M; etcd then starts by itself`,
  ),
  "etcd-compact": markAsPlaced(sh`npx lab recover ${environment}`),
  "etcd-replace": withoutData,
  "etcd-restoring": markAsPlaced(sh`npx lab restore ${environment}`),
  "etcd-split": markAsPlaced(
    sh`npx lab recover ${environment} --from MEMBER, with the member whose data goes on`,
  ),
  "etcd-restore": markAsPlaced(
    sh`npx lab recover ${environment} --from MEMBER, or from a backup: npx lab restore ${environment}`,
  ),
});

/**
 * Reports an overlay network that a host's Docker engine lists but etcd does not store. An
 * unhealthy etcd is ignored, because `memberFaults` reports that.
 */
export async function storedFaults(
  context: EnvironmentContext,
  { session, name, on }: EnvironmentHost,
  network: string,
): Promise<Finding[]> {
  const { environment } = context;
  const member = memberOn(context, on);
  const known = (await session.networks().catch(() => undefined))?.get(network);
  if (!known || !member || !(await hasQuorum(member))) return [];
  const isStored = await ignoreProbeError(
    storedNetwork(member, known.id).then((stored) => stored?.id === known.id),
  );
  if (isStored === undefined)
    return [skipped("unseen", `could not read the network ${network} from etcd on ${name}`)];
  if (isStored) return [];
  const what =
    `etcd has no key with the id that the engine of ${name} shows for ${network}, ` +
    `${known.id}: the key was removed or changed by hand`;
  return [problem("etcd-network", what, markAsPlaced(sh`npx lab recover ${environment}`))];
}

export const membersOf = (context: EnvironmentContext) =>
  context.outputs.topology.nodes
    .filter(({ kind }) => kind === "member")
    .map(({ id, name, facts }) => ({
      name,
      on: hostOf(id) ?? name,
      client: facts.client ?? "",
      peer: facts.peer ?? "",
      session: environmentHost(context, hostOf(id)).session,
    }));

/** Returns the environment's etcd member on a host, or undefined if the host has none. */
export const memberOn = (context: EnvironmentContext, on: string | undefined): Member | undefined =>
  membersOf(context).find((member) => member.on === on);

/** Returns the member that a user has named, by the member's name or by the name of its host. */
export const memberNamed = (members: readonly Member[], given: string): Member | undefined =>
  members.find(({ name }) => name === given) ?? members.find(({ on }) => on === given);

export function describeQuorumCounts(size: number, answering: number): string {
  const tolerated = failureTolerance(size);
  const quorum = size - tolerated;
  return `${answering} of ${size} members answer; a quorum needs ${quorum}, so ${tolerated} may fail`;
}
