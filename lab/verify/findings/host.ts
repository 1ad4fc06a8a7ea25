import { failureTolerance } from "../../../components/etcd-cluster/settings.ts";
import { hostOf } from "../../../components/lib/util/nodeId.ts";
import { clusterStore, lacksEngine } from "../../hosts/engineInfo.ts";
import { enginesOf, gossipProblems, restartOf } from "../../hosts/engineSettings.ts";
import { hostCertificates, judgeCertificates } from "../../hosts/etcd/certificates.ts";
import { etcdRoom, roomProblems } from "../../hosts/etcd/room.ts";
import { etcdHealthy, etcdStopped, etcdVersion, storedNetwork } from "../../hosts/etcd.ts";
import { type Finding, onHost, problem, skipped } from "../../hosts/finding.ts";
import { ifSeen, ProbeError } from "../../hosts/probeError.ts";
import { placed, runOn, type Shell, sh } from "../../hosts/shell.ts";
import { hasStore } from "../declared/outputs.ts";
import {
  type EnvironmentContext,
  type EnvironmentHost,
  environmentHost,
  upAgain,
} from "./context.ts";

/** Reports an unreachable host. */
async function reachFaults({ session, name, machine }: EnvironmentHost): Promise<Finding[]> {
  if ((await session.readOrUndefined(["true"])) !== undefined) return [];
  const own = (await machine?.()) ?? [];
  if (own.length > 0) return own;
  const what = `${name} does not answer by SSH: it is off, its address leads elsewhere, or its host key has changed`;
  return [skipped("ssh", what)];
}

/** Faults of a host or its engine, which prevent any further inspection. */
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
    const runs = await session.containers().then(Boolean, () => false);
    return onHost(on, [
      skipped("engine", error.message, runs ? undefined : "systemctl start docker"),
    ]);
  }
}

/**
 * An engine that runs cannot list its networks while its cluster store is down. That is a
 * consequence, not a second cause.
 */
export function withoutWaitingEngines(findings: readonly Finding[]): Finding[] {
  const isStoreDown = findings.some(
    ({ id, level }) => id.startsWith("etcd-") && level === "problem",
  );
  return findings.filter(({ id, fix }) => !(isStoreDown && id === "engine" && fix === undefined));
}

/** What keeps engines of an environment from reaching each other, though each answers. */
export async function gossipFaults(hosts: readonly EnvironmentHost[]): Promise<Finding[]> {
  const engines = await enginesOf(hosts.filter(({ on }) => on !== undefined));
  const found = gossipProblems(engines);
  return [...engines].flatMap(([name, settings]) => {
    const { fix, caution } = restartOf(settings);
    return (found.get(name) ?? []).map((what) =>
      problem("engine-gossip", what, { fix: runOn(name, fix), caution }),
    );
  });
}

/** What is wrong with the member of an etcd cluster on a host, and with the store of its engine. */
export async function memberFaults(
  context: EnvironmentContext,
  host: EnvironmentHost,
): Promise<Finding[]> {
  const { session, name, on } = host;
  const members = membersOf(context);
  const own = members.find((each) => each.on === on);
  if (!own) return [];
  const unreached = await reachFaults(host);
  if (unreached.length > 0) return unreached;
  const room = await etcdRoom(
    session,
    own.name,
    members.map(({ client }) => client),
  );
  const answers = await Promise.all(members.map((each) => etcdVersion(session, each.client)));
  const silent = members.filter((_, index) => answers[index] === undefined);
  const cures = curesOf(
    context.environment,
    name,
    wayBack(context.environment, members, silent, own),
  );
  const crowded = (room ? roomProblems(room) : []).map(({ id, what }) =>
    problem(id, `etcd on ${name}: ${what}`, cures[id]),
  );
  const stopped = await stoppedFaults(context, host, own.name);
  if (stopped.length > 0) return crowded.length > 0 ? crowded : stopped;
  const others = await Promise.all(
    silent.map((each) => stoppedFaults(context, environmentHost(context, each.on), each.name)),
  );
  const certificates = judgeCertificates(
    (await hostCertificates(session)) ?? [],
    addressOf(own.client),
  );
  const store = hasStore(context.outputs, name) ? await clusterStore(session) : undefined;
  return [
    ...crowded,
    ...others.flat(),
    ...certificates.flatMap((each) =>
      each.level === "problem" ? { ...each, what: `${name}: ${each.what}` } : [],
    ),
    ...((await etcdHealthy(session))
      ? []
      : [
          problem(
            "etcd-quorum",
            `the member ${own.name} has no quorum: ${arithmetic(members.length, members.length - silent.length)}. ` +
              `If the others have lost their data for good, run npx lab recover ${context.environment} --from ${own.name}`,
          ),
        ]),
    ...silent.map((each) =>
      problem("etcd-silent", `the member ${each.name} does not answer ${name} at ${each.client}`),
    ),
    ...(store?.url === ""
      ? [
          problem(
            "engine-store",
            `the engine of ${name} has no cluster store, so it cannot see the other hosts' networks`,
            upAgain(context),
          ),
        ]
      : []),
  ];
}

async function stoppedFaults(
  context: EnvironmentContext,
  { session, name }: EnvironmentHost,
  member: string,
): Promise<Finding[]> {
  if (!(await etcdStopped(session))) return [];
  const unit = `dockernet-etcd-${member}`;
  const hasUnit = (await session.readOrUndefined(["systemctl", "cat", unit])) !== undefined;
  const fix = hasUnit ? runOn(name, sh`systemctl start ${unit}`) : upAgain(context);
  return [
    problem(
      "etcd-stopped",
      `etcd is not running on ${name}, so it does not count towards the quorum`,
      fix,
    ),
  ];
}

const addressOf = (url: string): string => URL.parse(url)?.hostname ?? "";

type Member = ReturnType<typeof membersOf>[number];

/** How a member that has lost its data gets it back. */
function wayBack(
  environment: string,
  members: readonly Member[],
  silent: readonly Member[],
  own: Member,
): Shell {
  if (silent.length <= failureTolerance(members.length))
    return placed(sh`npx lab recover ${environment}`);
  const survivor = members.find((each) => each !== own && !silent.includes(each));
  const restore = placed(sh`npx lab restore ${environment}`);
  return survivor
    ? placed(
        sh`npx lab recover ${environment} --from ${survivor.name}, or from a backup: ${restore}`,
      )
    : restore;
}

const curesOf = (
  environment: string,
  host: string,
  withoutData: Shell,
): Readonly<Record<string, Shell>> => ({
  "etcd-free": runOn(
    host,
    sh`free disk space, for example with journalctl --vacuum-size=50M; etcd then starts by itself`,
  ),
  "etcd-compact": placed(sh`npx lab recover ${environment}`),
  "etcd-replace": withoutData,
  "etcd-restore": placed(sh`npx lab restore ${environment}`),
});

/**
 * Checks that etcd has the overlay network that a host's engine shows. memberFaults reports an
 * unresponsive etcd.
 */
export async function storedFaults(
  { environment }: EnvironmentContext,
  { session, name }: EnvironmentHost,
  network: string,
): Promise<Finding[]> {
  const known = (await session.networks().catch(() => undefined))?.get(network);
  if (!known || !(await etcdHealthy(session))) return [];
  const isStored = await ifSeen(
    storedNetwork(session, known.id).then((stored) => stored?.id === known.id),
  );
  if (isStored === undefined)
    return [skipped("unseen", `etcd on ${name} did not say whether it has ${network}`)];
  if (isStored) return [];
  const what = `etcd has no key with the id that the engine of ${name} shows for ${network}, ${known.id}: removed or changed by hand`;
  return [problem("etcd-network", what, placed(sh`npx lab recover ${environment}`))];
}

export const membersOf = ({ outputs: { topology } }: EnvironmentContext) =>
  topology.nodes
    .filter(({ kind }) => kind === "member")
    .map(({ id, name, facts }) => ({
      name,
      on: hostOf(id),
      client: facts.client ?? "",
      peer: facts.peer ?? "",
    }));

/** Compares the number of responding members with the quorum. */
export const arithmetic = (size: number, answering: number): string =>
  `${answering} of ${size} members answer, ${size - failureTolerance(size)} must, so ${failureTolerance(size)} may fail`;
