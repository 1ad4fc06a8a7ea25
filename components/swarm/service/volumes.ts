import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { declareServices, recordedMountsOf } from "../../host/data/ledger.ts";
import { onMachine } from "../../host/data/places.ts";
import { type Mount, mountsAt, serialOfNode, storesAmong } from "../../host/data/stores.ts";
import { isGone } from "../../host/machines/host.ts";
import { commandOptions } from "../../internal/pulumi/commandProvider.ts";
import { construct } from "../../internal/pulumi/construct.ts";
import { knownLater } from "../../internal/pulumi/gated.ts";
import { connection, possibleUrns, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { lastRunOfChild } from "../../internal/state/fromSdk.ts";
import { DataRecord, type MountedStore } from "../../internal/state/records/data.ts";
import type { SwarmServiceRecord } from "../../internal/state/records/swarm.ts";
import { chooseNode, placeOfNode } from "./holders.ts";
import { anonymousPathsIn, mayLoseVolumes, mountsOf, storesIn } from "./mounts.ts";
import type { Service } from "./types.ts";

// Keeps a service with its volumes and folders, and tells the ledger where these are.

/**
 * Returns the node on which the service must run: empty for any node, and undefined if a preview
 * cannot tell. Throws if the service would start without its data. `formerPaths` are the volumes of
 * the last update's image.
 */
export async function placeVolumes(
  service: Service,
  last: SwarmServiceRecord | undefined,
  formerPaths: readonly string[],
): Promise<string | undefined> {
  const { component, args, declared } = service;
  const given = await valueIfKnown({ volume: args.volume, mounts: args.mounts });
  const stores = given && storesIn(mountsOf(given));
  const staysOnOneNode = stores?.length !== 0 && !args.volumePerNode;
  const isAllGone = declared.length > 0 && declared.every(({ host }) => isGone(host));
  if (!connection() || isAllGone)
    return staysOnOneNode ? (args.dataNode ?? declared[0]?.nodeName ?? "") : "";
  // The ledger must know which nodes are gone, and how to reach the other nodes.
  await Promise.all(declared.map(({ nodeName }) => placeOfNode(service, nodeName)));

  const ids = await possibleUrns(component);
  const record = DataRecord.read(await lastRunOfChild(ids, "-data"));
  const recordedNode = record?.node || undefined;
  const formerStores = storesIn(last?.mounts ?? []);
  const isNew = formerStores.length === 0 && !record;
  const mustSearch = !isNew && !record && !args.volumePerNode;
  const situation = { stores, formerStores, recordedNode, isNew };
  const choice = staysOnOneNode || mustSearch ? await chooseNode(service, situation) : undefined;
  const node = staysOnOneNode ? choice?.node : "";
  const holders = recordedNode ? [recordedNode] : (choice?.holders ?? []);

  const former = recordedNode
    ? await recordedMountsOf(ids)
    : await formerlyOn(service, holders, isNew ? (stores ?? []) : formerStores);
  const wanted = given ? storesAmong(mountsOf(given)) : formerStores;
  const mounts = node === "" ? [] : await plannedOn(service, node ?? holders[0], wanted, former);
  await declare(service, mounts, former, anonymousVolumesOf(service, last, formerPaths));
  if (stores?.length !== 0) await recordPlace(service, node, stores && mounts);
  return node;
}

/** Without a record, the nodes have told which of them have the stores. */
async function formerlyOn(
  service: Service,
  nodes: readonly string[],
  stores: readonly Mount[],
): Promise<MountedStore[]> {
  const places = nodes.map(async (node) => (await placeOfNode(service, node)).formerly());
  return (await Promise.all(places)).flatMap((place) => mountsAt(place, stores));
}

/** A machine that this run cannot know stays as it is. */
async function plannedOn(
  service: Service,
  node: string | undefined,
  stores: readonly Mount[],
  former: readonly MountedStore[],
): Promise<MountedStore[]> {
  const place = node === undefined ? onMachine("", undefined) : await placeOfNode(service, node);
  return mountsAt(place, stores).map((mount) => ({
    ...mount,
    machine: mount.machine ?? former.find(({ kind }) => kind === mount.kind)?.machine,
  }));
}

/** Only a task's node knows the names of the task's anonymous volumes, so these count as full. */
function anonymousVolumesOf(
  { name, args }: Service,
  last: SwarmServiceRecord | undefined,
  ofImage: readonly string[],
): MountedStore[] {
  const paths = mayLoseVolumes(args) ? [] : anonymousPathsIn(last?.mounts ?? [], ofImage);
  const stores = paths.map((path): Mount => ({ kind: "volume", name: `${name}:${path}`, path }));
  return mountsAt(onMachine("the nodes of its tasks", serialOfNode("")), stores);
}

const ANONYMOUS_REMEDY =
  "Each task has an anonymous volume there. To keep the data, copy it into a named volume, and mount that volume.";

async function declare(
  { component, name, args }: Service,
  mounts: readonly MountedStore[],
  former: readonly MountedStore[],
  anonymous: readonly MountedStore[],
): Promise<void> {
  const serviceName = (await valueIfKnown(args.serviceName)) ?? name;
  const declaration = {
    ids: await possibleUrns(component),
    component: name,
    title: `the service ${serviceName}`,
    names: [serviceName, name],
    image: await valueIfKnown(args.image),
    givesUp: args.volumePerNode ? ("all" as const) : undefined,
    remedy: anonymous.length > 0 ? ANONYMOUS_REMEDY : undefined,
    mounts,
    formerMounts: [...former, ...anonymous],
  };
  await declareServices(component, [declaration]);
}

/** Declares the step `NAME-data`, which runs nothing. The state must have it before a task writes. */
async function recordPlace(
  { component, name }: Service,
  node: string | undefined,
  mounts: readonly MountedStore[] | undefined,
): Promise<void> {
  const written = mounts?.filter(({ isReadOnly }) => !isReadOnly);
  const isKnown = node !== undefined && written?.every(({ machine }) => machine);
  const environment = DataRecord.write(
    isKnown || !pulumi.runtime.isDryRun()
      ? { mounts: written, node }
      : { mounts: knownLater<MountedStore[]>(), node: node ?? knownLater<string>() },
  );
  const options = { ...commandOptions(component), parent: component, protect: false };
  await valueIfKnown(construct(local.Command, `${name}-data`, { environment }, options).urn);
}
