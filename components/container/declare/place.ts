import * as pulumi from "@pulumi/pulumi";
import { declareServices, onPlace } from "../../host/data/ledger.ts";
import { placeOfEngine } from "../../host/data/places.ts";
import { holdsData, storesAmong, storesOfContainer } from "../../host/data/stores.ts";
import type { Engine } from "../../host/engine/engine.ts";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import { refuseOtherEngine } from "../../host/engine/otherEngines.ts";
import { isPlain } from "../../internal/pulumi/checked.ts";
import { secretIf } from "../../internal/pulumi/gated.ts";
import { connection, unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { AnonymousVolume } from "../../internal/state/records/container.ts";
import { DataRecord, type MountedStore } from "../../internal/state/records/data.ts";
import { anonymousVolumesToMount } from "../args/mounts.ts";
import { type ContainerContext, inspectRecordedContainer } from "./context.ts";

// Decides whether a container may go to the engine and the mounts that the program now gives to it.

const isOn = async (engine: Engine, { old }: ContainerContext): Promise<boolean> =>
  Boolean(await inspectRecordedContainer(engine, old?.id ?? ""));

/** Throws if the container would slip to another engine. Returns the engine that a move leaves. */
export async function formerEngineOf(context: ContainerContext): Promise<Engine | undefined> {
  const { component, engine, old } = context;
  const what = `the container ${old?.name}`;
  return old && refuseOtherEngine({ component, engine, what, isOn: (each) => isOn(each, context) });
}

/**
 * Tells the ledger the container's stores, and so throws if the container would go on without its
 * data. Returns the variables that record the stores.
 */
export async function declareStores(
  context: ContainerContext,
  anonymous: readonly AnonymousVolume[],
): Promise<Record<string, pulumi.Input<string>>> {
  if (!connection()) return {};
  const { component, name, urns, inputs, engine, old } = context;
  const { volumes, mounts, tmpfs } = inputs;
  const given = pulumi.output({ volumes, mounts, tmpfs });
  const wanted = await valueIfKnown(given);
  const unnamed = wanted && !inputs.removeVolumes ? anonymousVolumesToMount(anonymous, wanted) : [];
  const stores = wanted && [...storesOfContainer(wanted), ...storesAmong(unnamed)];
  // A container's name may wait for other containers of its Compose project.
  const containerName = isPlain(inputs.name) || !old ? await valueIfKnown(inputs.name) : old.name;

  const service = {
    ids: urns,
    component: name,
    title: `the container ${containerName ?? name}`,
    names: [containerName ?? name, name],
    image: await valueIfKnown(inputs.image),
    givesUp: inputs.removeVolumes ? ("anonymous" as const) : undefined,
  };
  const place = await placeOfEngine(engine, engineHostOf(component));
  const hasMoved = async () =>
    !!engine && !!old && !(await isOn(engine, context).catch(() => true));
  const declaration = await onPlace(service, stores, place, hasMoved);
  await declareServices(component, [declaration]);

  const recorded = declaration.mounts.filter(holdsData);
  if (stores && recorded.length === 0) return {};
  const isKnown = stores && recorded.every(({ machine }) => machine);
  const value = isKnown || !pulumi.runtime.isDryRun() ? recorded : (unknown as MountedStore[]);
  return DataRecord.write({ mounts: pulumi.output(secretIf(await pulumi.isSecret(given), value)) });
}
