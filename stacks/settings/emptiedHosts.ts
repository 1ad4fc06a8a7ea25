import { lostData } from "../../components/container/index.ts";
import {
  expectedTraces,
  isSameMachine,
  type Machine,
  machineOf,
  resourcesOn,
  showsTrace,
  TRACES,
} from "../../components/host/index.ts";
import {
  assignments,
  DOCKER_PROVIDER,
  EtcdMemberRecord,
  hostNameOf,
  keyOf,
  LAB_LABEL,
  MACHINE_LABEL,
  nameOf,
  parseMachineId,
  quoteIfNeeded,
  type StoredResource,
  valuesAfter,
} from "../../components/internal/index.ts";
import type { OwnHost } from "./hosts.ts";
import { readHostRecord } from "./knownHosts.ts";
import { recordedLabels } from "./lastOutputs.ts";

// Recognises a host that has come back with an empty disk. The program refuses to update such a
// host, because the state still lists the host's objects, and `lab recover` forgets those objects.

/** A host that answers at its recorded address, and has none of the environment's objects. */
export interface EmptiedHost {
  readonly name: string;
  /** The host as the state has recorded it, once for each login. */
  readonly machines: readonly Machine[];
  /** The volumes and folders that the host no longer has, such as `the volume hits`. */
  readonly goneData: readonly string[];
}

export interface DiskLoss {
  readonly hosts: readonly EmptiedHost[];
  /** The hosts that still have an etcd member. Undefined if etcd keeps its quorum. */
  readonly etcdSurvivors: readonly string[] | undefined;
}

/** Runs a script that only reads. Any result but a text proves nothing about the host. */
export type AskOwnHost = (host: OwnHost, script: string) => Promise<string | Error | undefined>;

/** Returns undefined unless an emptied host stands in the way of an update. */
export async function findDiskLoss(
  stack: string,
  hosts: readonly OwnHost[],
  state: readonly StoredResource[],
  ask: AskOwnHost,
): Promise<DiskLoss | undefined> {
  const living = hosts.filter(({ gone }) => !gone);
  const judged = await Promise.all(living.map((host) => judgeHost(stack, host, state, ask)));
  const emptied = judged.filter((each) => each !== undefined);
  const etcdSurvivors = survivorsWithoutQuorum(emptied, hosts, state);
  // An update gives a host that had only an etcd member its data back from the other members.
  const hadEngine = ({ machines }: EmptiedHost) =>
    resourcesOnAll(machines, state).some(({ type }) => type === DOCKER_PROVIDER);
  const isBlocked = etcdSurvivors !== undefined || emptied.some(hadEngine);
  return isBlocked ? { hosts: emptied, etcdSurvivors } : undefined;
}

async function judgeHost(
  stack: string,
  host: OwnHost,
  state: readonly StoredResource[],
  ask: AskOwnHost,
): Promise<EmptiedHost | undefined> {
  const machines = recordedMachinesOf(host, state);
  const expected = machines.flatMap((machine) => expectedTraces(machine, state));
  if (expected.length === 0) return undefined;
  const [token] = EtcdMemberRecord.readAll(resourcesOnAll(machines, state)).map(
    (each) => each.token,
  );
  const printed = await ask(host, `${assignments({ TOKEN: token ?? "" })}\n${TRACES}`);
  if (typeof printed !== "string" || showsTrace(printed, expected) !== false) return undefined;

  // A person may have removed all containers of a host, which `up --refresh` repairs.
  const hasSameKey = machines.every(({ hostKey }) => hostKey === keyOf(host));
  const hasEngine = !printed.split("\n").includes("no engine");
  if (hasSameKey && hasEngine && token === undefined) return undefined;

  const present = valuesAfter(printed, "volume").map((name) => `the volume ${name}`);
  const recorded = lostData(objectsOn(stack, host.name, state));
  return {
    name: host.name,
    machines,
    goneData: recorded.filter((each) => !present.includes(each)),
  };
}

/** A host at another address is another machine, whose predecessor may be alive. */
function recordedMachinesOf(host: OwnHost, state: readonly StoredResource[]): Machine[] {
  const machines: Machine[] = [];
  for (const resource of state) {
    const name = resource.type === DOCKER_PROVIDER ? nameOf(resource) : hostNameOf(resource);
    const machine = name === host.name ? machineOf(resource) : undefined;
    if (machine?.address !== host.ssh.address) continue;
    if (!machines.some((each) => isSameMachine(each, machine))) machines.push(machine);
  }
  return machines;
}

const resourcesOnAll = (
  machines: readonly Machine[],
  state: readonly StoredResource[],
): StoredResource[] => machines.flatMap((machine) => resourcesOn(machine, state));

/** A program cannot read which provider a resource has, and so goes by the labels. */
function objectsOn(
  stack: string,
  host: string,
  state: readonly StoredResource[],
): StoredResource[] {
  const { swarmFirstHost } = readHostRecord(stack, state);
  return state.filter((resource) => {
    const labels = recordedLabels(resource);
    const machine = labels[MACHINE_LABEL];
    if (machine !== undefined) return parseMachineId(machine).host === host;
    return labels[LAB_LABEL] === "swarm" && host === swarmFirstHost;
  });
}

function survivorsWithoutQuorum(
  emptied: readonly EmptiedHost[],
  hosts: readonly OwnHost[],
  state: readonly StoredResource[],
): string[] | undefined {
  const members = state
    .filter((each) => EtcdMemberRecord.read(each))
    .flatMap((member) => hostNameOf(member) ?? []);
  const isEmptied = (name: string) => emptied.some((each) => each.name === name);
  const isGone = (name: string) => hosts.some((each) => each.name === name && each.gone);
  if (!members.some(isEmptied)) return undefined;
  // A host that the settings no longer list still has its data.
  const survivors = members.filter((name) => !isEmptied(name) && !isGone(name));
  return 2 * survivors.length > members.length ? undefined : survivors;
}

/** Says which hosts are empty, which data is gone, and which commands to run in which order. */
export function diskLossMessage(stack: string, { hosts, etcdSurvivors }: DiskLoss): string {
  const environment = quoteIfNeeded(stack);
  const lines = hosts.flatMap(({ name, goneData }) => [
    `${name} is empty: the host has none of the objects that environment ${stack} created there`,
    ...goneData.map((data) => `  Gone: ${data}, which starts empty`),
  ]);
  const [survivor] = etcdSurvivors ?? [];
  const commands = [`npx lab recover ${environment}${survivor ? ` --from ${survivor}` : ""}`];
  if (survivor) {
    lines.push(`etcd has lost its quorum, and ${survivor} still has the keys`);
  } else if (etcdSurvivors) {
    lines.push("etcd has lost all members, so only a backup has the keys");
    commands.push(`npx lab restore ${environment}`);
  }
  lines.push("If a disk is only not mounted, mount that disk. Otherwise run:");
  return [...lines, ...commands.map((command) => `  ${command}`)].join("\n");
}
