import type * as pulumi from "@pulumi/pulumi";
import { askHost } from "../../host/access/ask.ts";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { holderOf, whereaboutsOf } from "../../host/access/vm.ts";
import { type Host, isGone } from "../../host/machines/host.ts";
import { type Endpoint, reachIn, reachScript } from "../../host/machines/reach.ts";
import { machineOf } from "../../host/machines/recorded.ts";
import { parseStanding, STANDING, type Standing } from "../../host/machines/standing.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { SwarmNodeRecord, SwarmRoleRecord } from "../../internal/state/records/swarm.ts";
import type { ScriptRun } from "../../internal/state/scriptRun.ts";
import { PORTS } from "../../internal/util/ports.ts";
import type { SwarmNode } from "./settings.ts";
import type { Survivor } from "./wayBack.ts";

export type AskedSurvivor = Survivor & SwarmNode;

interface NodeRecord {
  readonly node: SwarmNode;
  readonly isOnRecordedMachine: boolean;
  readonly id: string | undefined;
  readonly address: string | undefined;
  readonly clusterId: string | undefined;
  readonly wasManager: boolean;
}

export async function recordOfNode(
  cluster: pulumi.Resource,
  name: string,
  node: SwarmNode,
): Promise<NodeRecord> {
  const { nodeName, host } = node;
  const last = await lastRunOf(`${name}-${nodeName}`, host, cluster);
  const recorded = SwarmNodeRecord.read(last);
  const roleRun = await lastRunOf(`${name}-role-of-${nodeName}`, host, cluster);
  const role = SwarmRoleRecord.read(roleRun)?.role ?? node.role;
  return {
    node,
    isOnRecordedMachine: last !== undefined && (await isMachineOfRun(host, last)),
    id: recorded?.id,
    address: recorded?.address,
    clusterId: recorded?.clusterId,
    wasManager: !recorded || recorded.isFirstManager || role === "manager",
  };
}

async function isMachineOfRun(host: Host, last: ScriptRun): Promise<boolean> {
  if (host.kind === "local") return true;
  if (host.resource) return (await whereaboutsOf(host, holderOf(host), last)) === "here";
  const recorded = machineOf(last)?.identity;
  const identity = host.identity ?? (await valueIfKnown(host.connection.host));
  return recorded === undefined || identity === undefined || identity === recorded;
}

/** True if the state records one of the nodes as a manager on the node's present machine. */
export async function hasSurvivingManager(
  cluster: pulumi.Resource,
  name: string,
  nodes: readonly SwarmNode[],
): Promise<boolean> {
  const records = await Promise.all(nodes.map((node) => recordOfNode(cluster, name, node)));
  return records.some(({ isOnRecordedMachine, wasManager }) => isOnRecordedMachine && wasManager);
}

/** Asks the nodes beside `first` that the state records on their present machines. */
export async function askSurvivors(
  records: readonly NodeRecord[],
  first: SwarmNode,
): Promise<AskedSurvivor[]> {
  const survivors = records.filter(
    ({ node, isOnRecordedMachine }) => isOnRecordedMachine && node !== first && !isGone(node.host),
  );
  if (survivors.length === 0) return [];
  // A manager's replaced VM may run until the end of the update.
  const knownAddresses = [
    ...records.map(({ address }) => address),
    ...(await Promise.all(records.map(({ node }) => valueIfKnown(node.address)))),
  ];
  const questions = survivors.map(async ({ node, wasManager, clusterId }) => {
    const standing = await standingOf(node.host);
    const strangeManagers = await strangeManagersOf(node.host, standing, knownAddresses);
    return { ...node, wasManager, recordedClusterId: clusterId, standing, strangeManagers };
  });
  return Promise.all(questions);
}

async function standingOf(host: Host): Promise<Standing | Error> {
  const printed = (await askHost(host, STANDING)) ?? new Error("the host does not exist yet");
  return printed instanceof Error ? printed : parseStanding(printed);
}

async function strangeManagersOf(
  host: Host,
  standing: Standing | Error,
  knownAddresses: readonly (string | undefined)[],
): Promise<string[]> {
  if (standing instanceof Error || standing.isManager) return [];
  const endpoints = standing.managers
    .filter(({ address }) => !knownAddresses.includes(address))
    .map(({ address }) => ({ address, port: PORTS.managers }));
  if (endpoints.length === 0) return [];
  const printed = await askHost(host, reachScript(endpoints));
  const mayListen = (endpoint: Endpoint): boolean =>
    typeof printed !== "string" || ["open", "unclear"].includes(reachIn(printed, endpoint));
  return endpoints.filter(mayListen).map(({ address }) => address);
}
