import * as pulumi from "@pulumi/pulumi";
import { askHost } from "../../host/access/ask.ts";
import { lookInto } from "../../host/data/contents.ts";
import { type DeclaredPlace, onMachine, placeOfHost } from "../../host/data/places.ts";
import { type Mount, mountsAt, serialOfNode } from "../../host/data/stores.ts";
import { isGone } from "../../host/machines/host.ts";
import { awaitDependencies, refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { assignments, readScript } from "../../internal/shell/scriptText.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { SwarmNode } from "../cluster/settings.ts";
import { decideDataNode, holdersAmong, type Sighting } from "./dataNode.ts";
import { isNodeId, type Node, parseNodes } from "./nodes.ts";
import { reportSilence } from "./silence.ts";
import type { Service } from "./types.ts";

// Finds the node that has a service's volumes and folders.

const NODES = new URL("nodes.sh", import.meta.url);

export async function placeOfNode({ declared }: Service, node: string): Promise<DeclaredPlace> {
  const host = declared.find(({ nodeName }) => nodeName === node)?.host;
  return host ? placeOfHost(host, node) : onMachine(node, serialOfNode(node));
}

interface Situation {
  /** Undefined if a preview does not know the names yet. */
  readonly stores: readonly Mount[] | undefined;
  readonly formerStores: readonly Mount[];
  readonly recordedNode: string | undefined;
  readonly isNew: boolean;
}

interface Choice {
  /** Undefined if a preview cannot tell. */
  readonly node: string | undefined;
  /** The nodes whose data the service must not leave behind. */
  readonly holders: readonly string[];
}

export async function chooseNode(service: Service, situation: Situation): Promise<Choice> {
  const { component, name, args, declared } = service;
  const { stores, formerStores, recordedNode, isNew } = situation;
  const constraints = (await valueIfKnown(args.constraints)) ?? [];
  const leavers = [args.dataNode, recordedNode].filter(
    (each): each is string => Boolean(each) && !staysInSwarm(`${each}`, declared),
  );
  const isSettled = recordedNode ? leavers.length === 0 : isNew && args.dataNode !== undefined;
  const nodes = isSettled && constraints.length === 0 ? undefined : await askManager(service);
  const sought = stores && [...formerStores, ...stores];
  const known = recordedNode ? [recordedNode] : [];
  const holders =
    recordedNode || isSettled
      ? known
      : nodes && sought && (await findHolders(service, nodes, sought));

  const evidence = { chosen: args.dataNode, holders: holders ?? [], nodes, leavers, constraints };
  const decision = decideDataNode(evidence);
  const refuse = (problem: string) =>
    refusal(forTerminal(`swarm service ${name}: ${problem}`), component);
  if ("problem" in decision) throw refuse(decision.problem);
  if (decision.node === undefined && !pulumi.runtime.isDryRun())
    throw refuse("no node that accepts tasks meets the constraints");
  if (!holders) return { node: args.dataNode, holders: isNew ? [] : await onReplacedVms(service) };
  const isKept = !isNew && decision.left.length === 0 && holders.length > 0;
  return { node: decision.node, holders: isKept ? [`${decision.node}`] : decision.left };
}

/** A preview that replaces the manager's VM cannot ask which node has the data. */
async function onReplacedVms(service: Service): Promise<string[]> {
  const places = await Promise.all(
    service.declared.map(({ nodeName }) => placeOfNode(service, nodeName)),
  );
  return places.filter(({ volume }) => volume === "").map(({ host }) => host);
}

/** A node that a person has joined is known by its id, and stays. */
const staysInSwarm = (name: string, declared: readonly SwarmNode[]): boolean =>
  declared.length === 0 ||
  isNodeId(name) ||
  declared.some(({ nodeName, host }) => nodeName === name && !isGone(host));

const reportUnasked = (service: Service, reason: string | undefined): Promise<void> =>
  reportSilence(service, `cannot tell which node has its volumes: ${reason}`);

/** Returns undefined if a preview cannot ask the manager. An update throws instead. */
async function askManager(service: Service): Promise<Node[] | undefined> {
  const { manager, clusterId, serviceName } = service.args;
  const [id, NAME] = await Promise.all([valueIfKnown(clusterId), valueIfKnown(serviceName)]);
  if (id === undefined || NAME === undefined || isGone(manager)) return undefined;
  // A dependency may start the hosts, or create the volumes.
  await awaitDependencies(service.component, service.opts);
  const printed = await askHost(manager, `${assignments({ NAME })}\n${readScript(NODES)}`);
  if (printed instanceof Error) await reportUnasked(service, printed.message);
  return typeof printed === "string" ? parseNodes(printed, service.declared) : undefined;
}

async function findHolders(
  service: Service,
  nodes: readonly Node[],
  stores: readonly Mount[],
): Promise<string[]> {
  const sightings = nodes.map(async ({ name, usedVolumes, hasRunningTask }): Promise<Sighting> => {
    const place = await placeOfNode(service, name);
    const isLiving = service.declared.some(
      ({ nodeName, host }) => nodeName === name && !isGone(host),
    );
    // A new VM cannot tell what its predecessor had.
    const isAskable = isLiving && (await place.formerly()).volume === place.volume;
    const onNode = isAskable ? mountsAt(place, stores) : [];
    const all = await Promise.all(onNode.map((store) => lookInto(store, "thorough")));
    const silent = all.find(({ kind }) => kind === "silent");
    if (silent) await reportUnasked(service, silent.silence);
    // The managers remember only the last tasks, so a node's own answer comes first.
    const isUsed = stores.some((store) => usedVolumes.includes(store.name));
    const exists = isAskable && !silent ? all.some(({ kind }) => kind !== "missing") : isUsed;
    const hasData = isAskable
      ? all.some(({ kind }) => kind === "data" || kind === "unseen")
      : isUsed;
    return { name, exists, hasData, isUsed, isRunning: isUsed && hasRunningTask };
  });
  return holdersAmong(await Promise.all(sightings));
}
