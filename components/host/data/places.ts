import * as pulumi from "@pulumi/pulumi";
import { perRun, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { LOCAL_SHELL } from "../../internal/shell/hostShell.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { shellOn } from "../access/ask.ts";
import { recordOf } from "../access/serials/record.ts";
import { type Holder, holderOf, vmHolderOf } from "../access/vm.ts";
import type { Engine } from "../engine/engine.ts";
import { type Host, hasTrustedId, type SshHost } from "../machines/host.ts";
import { loginOfEngine, offerLogin } from "./contents.ts";
import {
  type Place,
  PRACTICE_MACHINE,
  serialOfEngine,
  serialOfHost,
  WORKSTATION,
} from "./stores.ts";

// Says which machine or disk has the stores of a host of the program.

type Holders = Pick<Place, "volume" | "folder">;

export interface DeclaredPlace extends Place {
  /** Returns the place that a release without a record has used on the same host. */
  formerly(): Promise<Place>;
}

/** The machines that a person has declared `gone`. */
export const lostMachines = perRun(() => new Set<string | undefined>());

/** Returns the place of a Docker provider's engine. `host` is set for a `RemoteEngine`. */
export async function placeOfEngine(
  engine: Engine | undefined,
  host: SshHost | undefined,
  name?: string,
): Promise<DeclaredPlace> {
  const place = host ? await placeOfSshHost(host, name) : placeOfPlainEngine(engine);
  offerLogin(place, async () => engine && loginOfEngine(engine, host?.sudo));
  return place;
}

/** Returns the place of a host that runs scripts. */
export async function placeOfHost(host: Host, name: string): Promise<DeclaredPlace> {
  const place =
    host.kind === "ssh" ? await placeOfSshHost(host, name) : onMachine(name, WORKSTATION);
  offerLogin(place, async () => {
    if (host.kind === "local") return { shell: LOCAL_SHELL, access: "local" };
    const shell = host.gone ? undefined : await shellOn(host);
    return shell && { shell, access: "ssh" };
  });
  return place;
}

export function onMachine(host: string, machine: string | undefined, port?: number): DeclaredPlace {
  const place = { host, port, volume: machine, folder: machine };
  return { ...place, formerly: async () => place };
}

function placeOfPlainEngine(engine: Engine | undefined): DeclaredPlace {
  if (!engine) return onMachine("its host", undefined);
  const { sshAddress, shell } = engine;
  const { DOCKER_CONTEXT: context, DOCKER_HOST: endpoint } = shell.environment;
  const host = shell.isRemote ? "its host" : "this machine";
  if (sshAddress === undefined) return onMachine(host, serialOfEngine(context || endpoint));
  return onMachine(shell.isSecret ? "its host" : sshAddress, serialOfHost(sshAddress));
}

async function placeOfSshHost(host: SshHost, givenName?: string): Promise<DeclaredPlace> {
  const name = givenName ?? (await nameOfHost(host));
  if (host.resource && hasTrustedId(host.resource)) return onMachine(name, PRACTICE_MACHINE);
  if (host.resource) {
    const formerly = async () => ({ host: name, ...(await formerHoldersOf(host)) });
    const holders = await holdersOf(host);
    if (host.gone) lostMachines().add(holders.volume).add(holders.folder);
    return { host: name, ...holders, formerly };
  }
  const id = host.identity ?? (await valueIfKnown(host.connection.host));
  const machine = id === undefined ? undefined : serialOfHost(id);
  if (host.gone) lostMachines().add(machine);
  return onMachine(name, machine, await valueIfKnown(host.connection.port ?? 22));
}

/** The record is stored in clear, so a secret address stays out. */
async function nameOfHost({ name, identity, resource, connection }: SshHost): Promise<string> {
  const given = name ?? identity ?? (resource && pulumi.resourceName(resource));
  if (given !== undefined) return given;
  const isSecret = await pulumi.isSecret(pulumi.output(connection.host));
  return (isSecret ? undefined : await valueIfKnown(connection.host)) ?? "its host";
}

/**
 * Returns the holders of a host that has a `resource`. A serial is empty if a preview creates the
 * holder, and undefined if Pulumi skips the holder, which then stays as it is.
 */
export async function holdersOf(host: SshHost): Promise<Holders> {
  const volume = await serialOf(holderOf(host));
  if (!host.disk) return { volume, folder: await serialOf(vmHolderOf(host)) };
  const diskId = await valueIfKnown(host.disk);
  return { volume, folder: pulumi.runtime.isDryRun() ? (diskId ?? "") : diskId };
}

async function serialOf(holder: Holder | undefined): Promise<string | undefined> {
  const identity = await holder?.identity;
  return identity?.isSkipped ? undefined : (identity?.serial ?? "");
}

/** Infers the holders of the last update, for a component that has not recorded its holders. */
export async function formerHoldersOf(host: SshHost): Promise<Record<keyof Holders, string>> {
  const now = await holdersOf(host);
  return {
    volume: await formerSerialOf(holderOf(host), now.volume),
    folder: host.disk ? (now.folder ?? "") : await formerSerialOf(vmHolderOf(host), now.folder),
  };
}

async function formerSerialOf(holder: Holder | undefined, serial = ""): Promise<string> {
  if (!holder || (await holder.identity).isSkipped) return serial;
  const id = await valueIfKnown(holder.resource.id);
  const { name, left, issued } = await recordOf(holder.resource, id);
  const recordedSerial = (left ?? issued)?.serial;
  if (recordedSerial !== undefined) return recordedSerial;
  const urn = await valueIfKnown(holder.resource.urn);
  const recordedId = (await recordedState()).find((each) => each.urn === urn)?.outputs?.id;
  // Not every provider has the id among a resource's outputs.
  if (typeof recordedId !== "string") return serial || name;
  return recordedId === id ? serial : recordedId;
}
