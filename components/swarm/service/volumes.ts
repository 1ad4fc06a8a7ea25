import * as pulumi from "@pulumi/pulumi";
import { renamedStackProblem } from "../../container/volume/renamedStack.ts";
import { askHost } from "../../host/access/ask.ts";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { guardData, guardsData, recordData } from "../../host/data/guard.ts";
import { formerHoldersOf, holdersOf, isLeftBehind } from "../../host/data/holders.ts";
import { type Host, isGone, type SshHost } from "../../host/machines/host.ts";
import { stackOwner } from "../../internal/pulumi/ownLabels.ts";
import { reportUnknown } from "../../internal/pulumi/probing.ts";
import {
  awaitDependencies,
  possibleUrns,
  refusal,
  unknown,
  valueIfKnown,
} from "../../internal/pulumi/sdk.ts";
import { assignments, readScript } from "../../internal/shell/scriptText.ts";
import { lastRunOfChild } from "../../internal/state/fromSdk.ts";
import { DataRecord, type KeptData } from "../../internal/state/records/data.ts";
import { SwarmServiceRecord } from "../../internal/state/records/swarm.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { SwarmNode } from "../cluster/settings.ts";
import type { SwarmServiceArgs } from "./args.ts";
import { decideDataNode } from "./dataNode.ts";
import { isNodeId, type Node, parseNodes } from "./nodes.ts";
import { writableVolumesOf } from "./spec.ts";

// Keeps a service with its volumes, and tells the guard for data where those volumes are.

const NODES = new URL("nodes.sh", import.meta.url);
/** The beginning of the serial of a node whose host the program does not create. */
const NODE_PREFIX = "node-";

export interface Service {
  readonly component: pulumi.Resource;
  readonly name: string;
  readonly args: SwarmServiceArgs;
  readonly opts: pulumi.ComponentResourceOptions | undefined;
  /** The nodes of the swarm, if the program declares the swarm. */
  readonly declared: readonly SwarmNode[];
}

/**
 * Returns the node on which the service must run: empty for any node, and undefined if a preview
 * cannot tell. Throws if the service would start without its data.
 */
export async function placeVolumes(service: Service): Promise<string | undefined> {
  const { component, name, args } = service;
  const volumes = await volumesOf(args);
  if (!guardsData()) return nodeWithoutGuard(service, volumes);
  const recorded = DataRecord.read(await lastRunOfChild(await possibleUrns(component), "-data"));
  const last = SwarmServiceRecord.read(await lastRunOf(name, args.manager, component));
  if (last && volumes) refuseRenamedStack(component, last, volumes);

  const formerVolumes = last?.volumes ?? [];
  const situation = { ...service, volumes, formerVolumes, recorded };
  const staysOnOneNode = volumes?.length !== 0 && !args.volumePerNode;
  const { node, former, left } = await (staysOnOneNode ? onOneNode : onAnyNode)(situation);
  const replaced = await onReplacedVms(service, former);
  const lost = former.filter((data) => left.includes(data.host) || replaced.includes(data));
  const remedy = left[0] && `To keep the data, let the service run on ${left[0]}.`;
  await guardData(component, { former, lost, remedy });

  if (volumes?.length === 0) return node;
  // The state must have the record before a task writes data.
  const record = await recordPlace(situation, node);
  await valueIfKnown(record.urn);
  return node;
}

/** Returns undefined if a preview does not know the names yet. */
async function volumesOf({ volume, mounts }: SwarmServiceArgs): Promise<string[] | undefined> {
  const known = await valueIfKnown({ volume, mounts });
  return known && writableVolumesOf(known);
}

function nodeWithoutGuard({ args, declared }: Service, volumes: string[] | undefined): string {
  if (volumes?.length === 0 || args.volumePerNode) return "";
  return args.dataNode ?? declared[0]?.nodeName ?? "";
}

function refuseRenamedStack(
  component: pulumi.Resource,
  last: SwarmServiceRecord,
  volumes: readonly string[],
): void {
  const asStorage = (names: readonly string[]) =>
    names.map((value) => ({ kind: "volume" as const, value }));
  const problem = renamedStackProblem({
    formerOwner: last.owner,
    owner: stackOwner(),
    former: asStorage(last.volumes),
    planned: asStorage(volumes),
  });
  if (problem) throw refusal(problem, component);
}

interface Situation extends Service {
  readonly volumes: readonly string[] | undefined;
  /** The volumes of the service's last update. */
  readonly formerVolumes: readonly string[];
  readonly recorded: ReturnType<typeof DataRecord.read>;
}

interface Placement {
  readonly node: string | undefined;
  readonly former: readonly KeptData[];
  /** The nodes with data on which the service no longer runs. */
  readonly left: readonly string[];
}

async function onAnyNode(situation: Situation): Promise<Placement> {
  const { recorded, declared, formerVolumes } = situation;
  const names = declared.map(({ nodeName }) => nodeName);
  const former = recorded?.data ?? (await dataOn(situation, names, formerVolumes, formerHoldersOf));
  return { node: "", former, left: [] };
}

async function onOneNode(situation: Situation): Promise<Placement> {
  const { component, name, args, declared, recorded, volumes, formerVolumes } = situation;
  const constraints = (await valueIfKnown(args.constraints)) ?? [];
  const holders = recorded?.node ? [recorded.node] : undefined;
  const leavers = [args.dataNode, recorded?.node].filter(
    (each): each is string => Boolean(each) && !staysInSwarm(`${each}`, declared),
  );
  const isNew = formerVolumes.length === 0 && !recorded;
  const isSettled = holders ? leavers.length === 0 : isNew && args.dataNode !== undefined;
  const nodes = isSettled && constraints.length === 0 ? undefined : await askManager(situation);
  const found = holders ?? (isSettled ? [] : await findVolumes(situation, nodes));

  const evidence = { chosen: args.dataNode, holders: found ?? [], nodes, leavers, constraints };
  const decision = decideDataNode(evidence);
  const refuse = (problem: string) =>
    refusal(forTerminal(`swarm service ${name}: ${problem}`), component);
  if ("problem" in decision) throw refuse(decision.problem);
  if (decision.node === undefined && !pulumi.runtime.isDryRun())
    throw refuse("no node that accepts tasks meets the constraints");

  const suspects = found ?? declared.map(({ nodeName }) => nodeName);
  const held = isNew ? (found ? (volumes ?? []) : []) : formerVolumes;
  const former = recorded?.data ?? (await dataOn(situation, suspects, held, formerHoldersOf));
  const node = found ? decision.node : args.dataNode;
  return { node, former, left: decision.left };
}

/** A node that a person has joined is known by its id, and stays. */
const staysInSwarm = (name: string, declared: readonly SwarmNode[]): boolean =>
  declared.length === 0 ||
  isNodeId(name) ||
  declared.some(({ nodeName, host }) => nodeName === name && !isGone(host));

/** Returns undefined if a preview cannot ask the manager. */
async function askManager(service: Service): Promise<Node[] | undefined> {
  const { manager, clusterId, serviceName } = service.args;
  const [id, NAME] = await Promise.all([valueIfKnown(clusterId), valueIfKnown(serviceName)]);
  if (id === undefined || NAME === undefined) return undefined;
  // A dependency may start the hosts, or create the volumes.
  await awaitDependencies(service.component, service.opts);
  const printed = await ask(service, manager, `${assignments({ NAME })}\n${readScript(NODES)}`);
  return printed === undefined ? undefined : parseNodes(printed, service.declared);
}

/** An update throws if the host does not answer, because its silence proves no absence. */
async function ask(
  { component, name }: Service,
  host: Host,
  script: string,
): Promise<string | undefined> {
  if (isGone(host)) return undefined;
  const printed = await askHost(host, script);
  if (!(printed instanceof Error)) return printed;
  const reason = `swarm service ${name}: cannot tell which node has its volumes: ${printed.message}`;
  if (!pulumi.runtime.isDryRun()) throw refusal(reason, component);
  await reportUnknown(reason, component);
  return undefined;
}

/**
 * Returns the nodes that have a volume of the service, or undefined if a preview cannot tell. The
 * managers remember only the last tasks, so a node's own answer comes first.
 */
async function findVolumes(
  situation: Situation,
  nodes: readonly Node[] | undefined,
): Promise<string[] | undefined> {
  const { volumes, declared } = situation;
  if (!nodes || !volumes) return undefined;
  const answers = nodes.map(async ({ name, usedVolumes }) => {
    const host = declared.find(({ nodeName }) => nodeName === name)?.host;
    const printed = host && (await ask(situation, host, "docker volume ls --quiet"));
    const present = printed?.split("\n") ?? usedVolumes;
    return volumes.some((volume) => present.includes(volume)) ? [name] : [];
  });
  return [...new Set((await Promise.all(answers)).flat())];
}

function vmHostOf({ declared }: Service, node: string): SshHost | undefined {
  const host = declared.find(({ nodeName }) => nodeName === node)?.host;
  return host?.kind === "ssh" && host.resource && !host.gone ? host : undefined;
}

/** Describes volumes on nodes. A serial is empty if `holdersIn` does not know the node's VM. */
async function dataOn(
  service: Service,
  nodes: readonly string[],
  volumes: readonly string[],
  holdersIn: typeof holdersOf,
): Promise<KeptData[]> {
  const { name: component } = service;
  const ofNodes = nodes.map(async (node) => {
    const host = vmHostOf(service, node);
    const serial = host ? ((await holdersIn(host)).volume ?? "") : NODE_PREFIX + node;
    return volumes.map((volume): KeptData => {
      const what = `the volume ${volume} of the service ${component}`;
      return { component, kind: "volume", what, host: node, serial };
    });
  });
  return volumes.length === 0 ? [] : (await Promise.all(ofNodes)).flat();
}

async function onReplacedVms(service: Service, former: readonly KeptData[]): Promise<KeptData[]> {
  const replaced: KeptData[] = [];
  // A node that has got its `resource` since the last update is the same machine.
  for (const data of former.filter(({ serial }) => !serial.startsWith(NODE_PREFIX))) {
    const host = vmHostOf(service, data.host);
    if (host && isLeftBehind(data, await holdersOf(host))) replaced.push(data);
  }
  return replaced;
}

async function recordPlace(
  situation: Situation,
  node: string | undefined,
): Promise<pulumi.Resource> {
  const { component, name, declared, volumes, recorded } = situation;
  const nodes = node ? [node] : declared.map(({ nodeName }) => nodeName);
  const data = await dataOn(situation, nodes, volumes ?? [], holdersOf);
  const isKnown = node !== undefined && volumes && data.every(({ serial }) => serial !== "");
  if (isKnown) return recordData(component, name, { data, node });
  // In an update, the serial of a VM is unknown only if `--target` skips that VM.
  if (!pulumi.runtime.isDryRun())
    return recordData(component, name, recorded ?? { data: [], node });
  return recordData(component, name, { data: pulumi.output(unknown as KeptData[]) });
}
