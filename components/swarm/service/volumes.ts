import * as pulumi from "@pulumi/pulumi";
import { renamedStackProblem } from "../../container/volume/renamedStack.ts";
import { askHost } from "../../host/access/ask.ts";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { guardData, guardsData, recordData } from "../../host/data/guard.ts";
import { formerHoldersOf, holdersOf, isLeftBehind } from "../../host/data/holders.ts";
import { lossBy, RENAME_REMEDY, renamesBetween } from "../../host/data/renamedVolumes.ts";
import { type Host, isGone, type SshHost } from "../../host/machines/host.ts";
import { stackOwner } from "../../internal/pulumi/ownLabels.ts";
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
import { quote } from "../../internal/util/quote.ts";
import type { SwarmNode } from "../cluster/settings.ts";
import type { SwarmServiceArgs } from "./args.ts";
import { decideDataNode } from "./dataNode.ts";
import { volumesOfImage } from "./imageVolumes.ts";
import { anonymousPathsIn, mountsOf, type Store, storesIn } from "./mounts.ts";
import { isNodeId, type Node, parseNodes } from "./nodes.ts";
import { reportSilence } from "./silence.ts";
import type { Service } from "./types.ts";

// Keeps a service with its volumes and folders, and tells the guard for data where these are.

const NODES = new URL("nodes.sh", import.meta.url);
/** The beginning of the serial of a node whose host the program does not create. */
const NODE_PREFIX = "node-";
const LIST_VOLUMES = "docker volume ls --quiet";

/**
 * Returns the node on which the service must run: empty for any node, and undefined if a preview
 * cannot tell. Throws if the service would start without its data.
 */
export async function placeVolumes(service: Service): Promise<string | undefined> {
  const { component, name, args } = service;
  const stores = await storesOf(args);
  if (!guardsData()) return nodeWithoutGuard(service, stores);
  const recorded = DataRecord.read(await lastRunOfChild(await possibleUrns(component), "-data"));
  const last = SwarmServiceRecord.read(await lastRunOf(name, args.manager, component));
  const formerStores = storesIn(last?.mounts ?? []);
  if (last && stores) {
    const change = { formerOwner: last.owner, former: formerStores, planned: stores };
    const problem = renamedStackProblem({ ...change, owner: stackOwner() });
    if (problem) throw refusal(problem, component);
  }

  const situation = { ...service, stores, formerStores, recorded };
  const staysOnOneNode = stores?.length !== 0 && !args.volumePerNode;
  const { node, former, left } = await (staysOnOneNode ? onOneNode : onAnyNode)(situation);
  const replaced = await onReplacedVms(service, former);
  const stranded = former.filter((data) => left.includes(data.host) || replaced.includes(data));
  const renamed = last && node !== undefined ? await lostByRenames(situation, last, node) : [];
  const remedy = left[0]
    ? `To keep the data, let the service run on ${left[0]}.`
    : renamed[0] && RENAME_REMEDY;
  await guardData(component, { former, lost: [...stranded, ...renamed], remedy });

  if (stores?.length === 0) return node;
  // The state must have the record before a task writes data.
  const record = await recordPlace(situation, node);
  await valueIfKnown(record.urn);
  return node;
}

/** Returns undefined if a preview does not know the names yet. */
async function storesOf({ volume, mounts }: SwarmServiceArgs): Promise<Store[] | undefined> {
  const known = await valueIfKnown({ volume, mounts });
  return known && storesIn(mountsOf(known));
}

const ofKind = (kind: Store["kind"], stores: readonly Store[] = []): Store[] =>
  stores.filter((store) => store.kind === kind);

function nodeWithoutGuard({ args, declared }: Service, stores: Store[] | undefined): string {
  if (stores?.length === 0 || args.volumePerNode) return "";
  return args.dataNode ?? declared[0]?.nodeName ?? "";
}

interface Situation extends Service {
  readonly stores: readonly Store[] | undefined;
  /** The stores of the service's last update. */
  readonly formerStores: readonly Store[];
  readonly recorded: ReturnType<typeof DataRecord.read>;
}

/** Returns the volumes whose place a volume takes that `node` lacks. `node` is empty for any node. */
async function lostByRenames(
  situation: Situation,
  last: SwarmServiceRecord,
  node: string,
): Promise<KeptData[]> {
  const { name, declared, stores, formerStores } = situation;
  const volumes = ofKind("volume", stores);
  if (volumes.length === 0) return [];
  const anonymous = anonymousPathsIn(last.mounts, await volumesOfImage(situation, last.image));
  const unnamed = anonymous.map((target) => ({ value: undefined, target }));
  const renames = renamesBetween([...ofKind("volume", formerStores), ...unnamed], volumes);
  if (renames.length === 0) return [];

  const nodes = declared.filter(({ nodeName }) => node === "" || nodeName === node);
  const lists = await Promise.all(nodes.map(({ host }) => ask(situation, host, LIST_VOLUMES)));
  const present = lists.flatMap((printed) => printed?.split("\n") ?? []);
  const user = { component: name, host: node || "each node", user: `the service ${name}` };
  return renames.filter(({ to }) => !present.includes(to)).map((each) => lossBy(each, user));
}

interface Placement {
  readonly node: string | undefined;
  readonly former: readonly KeptData[];
  /** The nodes with data on which the service no longer runs. */
  readonly left: readonly string[];
}

async function onAnyNode(situation: Situation): Promise<Placement> {
  const { recorded, declared, formerStores } = situation;
  const names = declared.map(({ nodeName }) => nodeName);
  const former = recorded?.data ?? (await dataOn(situation, names, formerStores, formerHoldersOf));
  return { node: "", former, left: [] };
}

async function onOneNode(situation: Situation): Promise<Placement> {
  const { component, name, args, declared, recorded, stores, formerStores } = situation;
  const constraints = (await valueIfKnown(args.constraints)) ?? [];
  const holders = recorded?.node ? [recorded.node] : undefined;
  const leavers = [args.dataNode, recorded?.node].filter(
    (each): each is string => Boolean(each) && !staysInSwarm(`${each}`, declared),
  );
  const isNew = formerStores.length === 0 && !recorded;
  const isSettled = holders ? leavers.length === 0 : isNew && args.dataNode !== undefined;
  const nodes = isSettled && constraints.length === 0 ? undefined : await askManager(situation);
  const found = holders ?? (isSettled ? [] : await findHolders(situation, nodes));

  const evidence = { chosen: args.dataNode, holders: found ?? [], nodes, leavers, constraints };
  const decision = decideDataNode(evidence);
  const refuse = (problem: string) =>
    refusal(forTerminal(`swarm service ${name}: ${problem}`), component);
  if ("problem" in decision) throw refuse(decision.problem);
  if (decision.node === undefined && !pulumi.runtime.isDryRun())
    throw refuse("no node that accepts tasks meets the constraints");

  const suspects = found ?? declared.map(({ nodeName }) => nodeName);
  const held = isNew ? (found ? (stores ?? []) : []) : formerStores;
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

/** An update throws if the host does not answer. */
async function ask(service: Service, host: Host, script: string): Promise<string | undefined> {
  if (isGone(host)) return undefined;
  const printed = await askHost(host, script);
  if (!(printed instanceof Error)) return printed;
  await reportSilence(service, `cannot tell which node has its volumes: ${printed.message}`);
  return undefined;
}

/** Returns the nodes that have the service's data, or undefined if a preview cannot tell. */
async function findHolders(
  situation: Situation,
  nodes: readonly Node[] | undefined,
): Promise<string[] | undefined> {
  const { stores } = situation;
  if (!nodes || !stores) return undefined;
  const volumes = ofKind("volume", stores).map(({ value }) => value);
  const withVolume = await nodesWith(situation, nodes, volumes, LIST_VOLUMES);
  if (withVolume.length > 0) return withVolume;

  // A folder may exist on every node, so the nodes that have run a task come first.
  const folders = ofKind("folder", stores).map(({ value }) => value);
  const used = nodes.filter(({ usedVolumes }) =>
    folders.some((each) => usedVolumes.includes(each)),
  );
  if (used.length > 0) return [...new Set(used.map(({ name }) => name))];
  const listing = folders.map(quote).map((path) => `[ ! -e ${path} ] || printf '%s\\n' ${path}`);
  return nodesWith(situation, nodes, folders, listing.join("\n"));
}

/**
 * Returns the nodes on which `listing` prints one of `values`. The managers remember only the last
 * tasks, so a node's own answer comes first.
 */
async function nodesWith(
  service: Service,
  nodes: readonly Node[],
  values: readonly string[],
  listing: string,
): Promise<string[]> {
  if (values.length === 0) return [];
  const answers = nodes.map(async ({ name, usedVolumes }) => {
    const host = service.declared.find(({ nodeName }) => nodeName === name)?.host;
    const printed = host && (await ask(service, host, listing));
    const present = printed?.split("\n") ?? usedVolumes;
    return values.some((value) => present.includes(value)) ? [name] : [];
  });
  return [...new Set((await Promise.all(answers)).flat())];
}

function vmHostOf({ declared }: Service, node: string): SshHost | undefined {
  const host = declared.find(({ nodeName }) => nodeName === node)?.host;
  return host?.kind === "ssh" && host.resource && !host.gone ? host : undefined;
}

/** Describes stores on nodes. A serial is empty if `holdersIn` does not know the node's VM. */
async function dataOn(
  service: Service,
  nodes: readonly string[],
  stores: readonly Store[],
  holdersIn: typeof holdersOf,
): Promise<KeptData[]> {
  const { name: component } = service;
  const ofNodes = nodes.map(async (node) => {
    const host = vmHostOf(service, node);
    const holders = host && (await holdersIn(host));
    return stores.map(({ kind, value }): KeptData => {
      const what = `the ${kind} ${value} of the service ${component}`;
      const serial = holders ? (holders[kind] ?? "") : NODE_PREFIX + node;
      return { component, kind, what, host: node, serial };
    });
  });
  return stores.length === 0 ? [] : (await Promise.all(ofNodes)).flat();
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
  const { component, name, declared, stores, recorded } = situation;
  const nodes = node ? [node] : declared.map(({ nodeName }) => nodeName);
  const data = await dataOn(situation, nodes, stores ?? [], holdersOf);
  const isKnown = node !== undefined && stores && data.every(({ serial }) => serial !== "");
  if (isKnown) return recordData(component, name, { data, node });
  // In an update, the serial of a VM is unknown only if `--target` skips that VM.
  if (!pulumi.runtime.isDryRun())
    return recordData(component, name, recorded ?? { data: [], node });
  return recordData(component, name, { data: pulumi.output(unknown as KeptData[]) });
}
