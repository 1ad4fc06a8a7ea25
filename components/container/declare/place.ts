import * as pulumi from "@pulumi/pulumi";
import { guardData, guardsData } from "../../host/data/guard.ts";
import { formerHoldersOf, type Holders, holdersOf, isLeftBehind } from "../../host/data/holders.ts";
import type { Engine } from "../../host/engine/engine.ts";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import { refuseOtherEngine } from "../../host/engine/otherEngines.ts";
import type { SshHost } from "../../host/machines/host.ts";
import { unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { AnonymousVolume } from "../../internal/state/records/container.ts";
import { DataRecord, type KeptData } from "../../internal/state/records/data.ts";
import { digest } from "../../internal/util/digest.ts";
import type { ContainerArgs } from "../args/args.ts";
import {
  anonymousVolumesIn,
  anonymousVolumesToMount,
  type Mounts,
  mayHoldData,
  storageOf,
} from "../args/mounts.ts";
import { type ContainerContext, inspectRecordedContainer } from "./context.ts";
import { recordedStep } from "./steps.ts";

// Decides whether a container may go to the engine that the program now gives to the container.

/** The beginning of the serial of a host that the program does not create. */
const HOST_PREFIX = "host-";

export interface Place {
  /** The engine from which the container is moving. */
  readonly formerEngine: Engine | undefined;
  /** Returns the variables that record the container's data. Undefined if no record is needed. */
  readonly recordOf?: (anonymous: readonly AnonymousVolume[] | undefined) => Promise<DataVariables>;
}

export type DataVariables = Record<string, pulumi.Input<string>>;

/** Throws if the container would slip to another engine, or would leave its data behind. */
export async function checkPlace(
  context: ContainerContext,
  { project }: ContainerArgs,
): Promise<Place> {
  const { component, engine, old } = context;
  const isOn = async (each: Engine) => Boolean(await inspectRecordedContainer(each, old?.id ?? ""));
  const formerEngine =
    old &&
    (await refuseOtherEngine({ component, engine, what: `the container ${old.name}`, isOn }));
  if (!guardsData()) return { formerEngine };

  const host = engineHostOf(component);
  const recorded = DataRecord.read(await recordedStep(context, "volumes"))?.data;
  const now = await holdersNow(host);
  // A Compose project compares the data of all its containers, and needs only its VMs held.
  if (project === undefined) {
    const former = recorded ?? (await inferData(context, host, formerEngine));
    await guardData(component, { former, lost: await lostAmong(former, now, context) });
  }
  if (!host || (project !== undefined && !host.resource)) return { formerEngine };
  const keeper = { context, host, component: project ?? context.name };
  return { formerEngine, recordOf: (anonymous) => recordOf(keeper, now, recorded, anonymous) };
}

async function holdersNow(host: SshHost | undefined): Promise<Holders> {
  if (!host) return { volume: HOST_PREFIX, folder: HOST_PREFIX };
  if (host.gone) return { volume: undefined, folder: undefined };
  if (host.resource) return holdersOf(host);
  const machine = host.identity ?? (await valueIfKnown(host.connection.host));
  const serial = machine === undefined ? undefined : serialOfHost(machine);
  return { volume: serial, folder: serial };
}

const serialOfHost = (machine: string | undefined): string => HOST_PREFIX + digest(machine);

async function lostAmong(
  former: readonly KeptData[],
  now: Holders,
  { engine, old }: ContainerContext,
): Promise<KeptData[]> {
  const left = former.filter((data) => isLeftBehind(data, now));
  const isOfHost = (serial = "") => serial.startsWith(HOST_PREFIX);
  const betweenVms = left.filter(({ kind, serial }) => !isOfHost(serial) && !isOfHost(now[kind]));
  if (betweenVms.length === left.length || !engine || !old) return left;
  // A host that gets another `identity`, or gets or loses its `resource`, still has the container.
  const found = await inspectRecordedContainer(engine, old.id).catch(() => undefined);
  return found ? betweenVms : left;
}

/** Infers the record of a container whose last update has written none. */
async function inferData(
  context: ContainerContext,
  host: SshHost | undefined,
  formerEngine: Engine | undefined,
): Promise<KeptData[]> {
  const { old, name: component } = context;
  if (!old || !host || !(formerEngine || host.resource)) return [];
  const anonymous = old.removeVolumes ? [] : anonymousVolumesIn(old.mounts ?? [], old);
  const stores = storesOf(`${old.name}`, old, anonymous);
  if (formerEngine) {
    const { sshAddress = "" } = formerEngine;
    const place = { component, host: sshAddress, serial: serialOfHost(sshAddress) };
    return stores.map((store) => ({ ...store, ...place }));
  }
  const holders = await formerHoldersOf(host);
  const hostName = await nameOfHost(host);
  return stores
    .map((store) => ({ ...store, component, host: hostName, serial: holders[store.kind] }))
    .filter(({ serial }) => serial !== "");
}

type Store = Pick<KeptData, "kind" | "what">;

function storesOf(name: string, mounts: Mounts, anonymous: readonly AnonymousVolume[]): Store[] {
  const named = storageOf(mounts).filter(({ value }) => mayHoldData(value));
  const unnamed = anonymous.map(({ source, target }) => ({
    kind: "volume" as const,
    value: `${source} (${target})`,
  }));
  return [...named, ...unnamed].map(({ kind, value }) => ({
    kind,
    what: `the ${kind} ${value} of the container ${name}`,
  }));
}

/** The record is stored in clear, so a secret address stays out. */
async function nameOfHost({ name, identity, resource, connection }: SshHost): Promise<string> {
  const given = name ?? identity ?? (resource && pulumi.resourceName(resource));
  if (given !== undefined) return given;
  const isSecret = await pulumi.isSecret(pulumi.output(connection.host));
  return (isSecret ? undefined : await valueIfKnown(connection.host)) ?? "its host";
}

interface Keeper {
  readonly context: ContainerContext;
  readonly host: SshHost;
  readonly component: string;
}

async function recordOf(
  { context: { inputs }, host, component }: Keeper,
  now: Holders,
  recorded: readonly KeptData[] | undefined,
  anonymous: readonly AnonymousVolume[] | undefined,
): Promise<DataVariables> {
  const { name, volumes, mounts, tmpfs } = inputs;
  const given = pulumi.output({ name, volumes, mounts, tmpfs });
  const wanted = await valueIfKnown(given);
  const unknownRecord = DataRecord.write({ data: pulumi.output(unknown as KeptData[]) });
  if (!wanted || !anonymous) return unknownRecord;
  const stores = storesOf(`${wanted.name}`, wanted, anonymousVolumesToMount(anonymous, wanted));
  if (stores.length === 0) return {};
  const serials = stores.map(({ kind }) => now[kind]);
  if (serials.includes(undefined)) return recorded ? DataRecord.write({ data: recorded }) : {};
  if (serials.includes("")) return unknownRecord;
  const place = { component, host: await nameOfHost(host) };
  const data = stores.map((store) => ({ ...store, ...place, serial: now[store.kind] ?? "" }));
  return DataRecord.write({ data: (await pulumi.isSecret(given)) ? pulumi.secret(data) : data });
}
