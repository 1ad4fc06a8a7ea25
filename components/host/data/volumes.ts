import * as pulumi from "@pulumi/pulumi";
import { exportedDeployment } from "../../internal/pulumi/exported.ts";
import { probesOn } from "../../internal/pulumi/probing.ts";
import { isStartedByCli, perRun } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import type { Store } from "../../internal/state/records/data.ts";
import type { StoredResource } from "../../internal/state/resource.ts";
import { isMachineGivenUp } from "./acceptedLosses.ts";
import { lookInto } from "./contents.ts";
import { ledger } from "./ledger.ts";
import { type Contents, type Loss, lossesOf } from "./losses.ts";
import { isOfPracticeNode, recordedMachinesIn } from "./recorded.ts";
import { isOnVm, PRACTICE_MACHINE, serialOfNode, storesOfContainer } from "./stores.ts";

// The volumes that are resources, and that Pulumi therefore deletes.

export const VOLUME_TYPE = "docker:index/volume:Volume";

export interface ManagedVolume {
  readonly urn: string;
  readonly name: string;
  /** Undefined if the CLI cannot be asked. */
  readonly providerUrn: string | undefined;
  /** True if an earlier update has replaced the resource, and has left the deletion to this one. */
  readonly isDoomed: boolean;
  /** What the deletion of the volume would lose. */
  readonly losses: Promise<Loss[]>;
}

/** Returns the state's resources with their options, or undefined if the CLI cannot be asked. */
export async function exportedResources(): Promise<readonly StoredResource[] | undefined> {
  const deployment = isStartedByCli() ? await exportedDeployment() : undefined;
  return deployment instanceof Error ? undefined : (deployment?.resources as StoredResource[]);
}

/** Looks into all such volumes at once, because Pulumi tells a replacement only when it is too late. */
export const managedVolumes = perRun(async (): Promise<ManagedVolume[]> => {
  const state = await recordedState();
  const exported = await exportedResources();
  const deletable = (exported ?? state).filter(
    (each) =>
      each.type === VOLUME_TYPE &&
      !isOfPracticeNode(each.urn) &&
      !(each.retainOnDelete || each.external || each.urn.includes(":ComposeProject$")),
  );
  return deletable.map(({ urn, id, provider, delete: isDoomed = false }) => {
    const name = `${(!isDoomed && state.find((each) => each.urn === urn)?.outputs?.name) || id}`;
    const ownProvider = exported?.find((each) => `${each.urn}::${each.id}` === provider);
    const reached = recordedMachinesIn(state).find(
      ({ resource }) => resource.urn === ownProvider?.urn,
    );
    // Once a refused update has replaced the provider, no login leads to the volume's machine.
    const place = ownProvider?.delete ? { machine: serialOfNode("former") } : reached;
    const store = {
      kind: "volume",
      name,
      host: "",
      machine: place?.machine,
      port: reached?.port,
    } as const;
    return { urn, name, providerUrn: ownProvider?.urn, isDoomed, losses: lossesByDeleting(store) };
  });
});

async function lossesByDeleting(volume: Store): Promise<Loss[]> {
  if (volume.machine === PRACTICE_MACHINE) return [];
  const users = (await ledger().recorded).flatMap((service) =>
    service.mounts
      .filter(({ kind, name }) => kind === "volume" && name === volume.name)
      .map((mount) => ({ service, mount })),
  );
  const own = users.filter(
    ({ mount }) => !mount.machine || !volume.machine || mount.machine === volume.machine,
  );
  if (own.some(({ service, mount }) => isMachineGivenUp(service, mount.machine ? mount : volume)))
    return [];

  const store = { ...volume, host: own[0]?.mount.host ?? "" };
  const isInUse = users.length > 0 || (await isMountedByContainer(volume.name));
  const places = volume.machine === undefined ? [store, ...own.map(({ mount }) => mount)] : [store];
  const all = await Promise.all(places.map((each) => look(each, isInUse)));
  const contents =
    all.find(({ kind }) => kind === "data" || kind === "unseen") ?? (all[0] as Contents);
  return lossesOf([], { services: [], hasResource: () => false }, [store], () => contents);
}

const isMountedByContainer = async (volume: string): Promise<boolean> =>
  (await recordedState())
    .filter(({ type }) => type === "docker:index/container:Container")
    .some(({ outputs = {} }) => storesOfContainer(outputs).some(({ name }) => name === volume));

/** Every run looks, so the engine measures only a volume that nothing uses, as after an undone edit. */
async function look(store: Store, isInUse: boolean): Promise<Contents> {
  if (pulumi.runtime.isDryRun() && !probesOn()) return { kind: "unseen" };
  const contents = await lookInto(store, isInUse ? "quick" : "thorough");
  // The replacement of a dead VM is how a person declares that VM lost.
  return contents.kind === "silent" && isOnVm(store) ? { kind: "unseen" } : contents;
}
