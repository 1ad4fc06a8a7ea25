import { EventEmitter, once } from "node:events";
import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { logWarning } from "../../internal/pulumi/log.ts";
import { connection, isStartedByCli, perRun, refusal } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import type { MountedStore, Store } from "../../internal/state/records/data.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { allMachinesAccepted } from "../access/refusals.ts";
import {
  acceptanceWarning,
  isAccepted,
  lossProblem,
  standingAcceptanceWarning,
} from "./acceptedLosses.ts";
import { keyOfStore, lookInto } from "./contents.ts";
import { type Contents, isSameService, type Loss, lossesOf, type Program } from "./losses.ts";
import { type DeclaredPlace, lostMachines } from "./places.ts";
import { type RecordedService, recordedServicesIn } from "./recorded.ts";
import { type Mount, mountsAt, type Place, PRACTICE_MACHINE, type Service } from "./stores.ts";

// Collects the stores of one run, and refuses a loss as early as losses.ts can decide.

/** How long an inline program, whose end nobody can observe, may take to declare a former service. */
const INLINE_WAIT_MS = 5000;

export const ledger = perRun(() => ({
  recorded: recordedState().then(recordedServicesIn),
  services: [] as Service[],
  /** The present and former URNs of the resources that the program has. */
  urns: new Set<string>(),
  contents: new Map<string, Contents>(),
  warnings: new Set<string>(),
  /** The losses by the replacements that a preview has planned. */
  replaced: [] as Loss[],
  events: new EventEmitter().setMaxListeners(0),
}));

/** A preview changes nothing, so a preview goes on, and names all losses in one message. */
export const refusesAtEnd = (): boolean => isStartedByCli() && pulumi.runtime.isDryRun();

/** Notes that the program has these resources, even if their stores come later. */
export function noteResources(urns: readonly string[]): void {
  for (const urn of urns) ledger().urns.add(urn);
  ledger().events.emit("change");
}

export async function recordedMountsOf(ids: readonly string[]): Promise<readonly MountedStore[]> {
  const recorded = await ledger().recorded;
  return recorded.find((each) => each.ids.some((id) => ids.includes(id)))?.mounts ?? [];
}

export interface Declaration extends Service {
  /** Takes the place of the recorded mounts, if the component knows more than the record. */
  readonly formerMounts?: readonly MountedStore[];
}

/**
 * Completes the declaration of a service on one host. `mounts` is undefined if a preview does not
 * know the mounts. `hasMoved` tells where a release without a record had the service.
 */
export async function onPlace(
  service: Omit<Service, "mounts">,
  mounts: readonly Mount[] | undefined,
  given: DeclaredPlace,
  hasMoved: () => Promise<boolean> = async () => false,
): Promise<Declaration> {
  // A Compose project has its own names for the hosts of its containers.
  const earlier = ledger().services.find(({ ids }) => ids.some((id) => service.ids.includes(id)));
  const place = { ...given, host: earlier?.host ?? given.host };
  let formerMounts = await recordedMountsOf(service.ids);
  const isUnplaced = ({ machine, host }: Store) =>
    machine === undefined && (host === "" || host === place.host);
  if (formerMounts.some(isUnplaced) && !(await hasMoved()))
    formerMounts = mountsAt(await place.formerly(), formerMounts);

  // What this run cannot know stays as it is.
  const planned = mountsAt(place, mounts ?? formerMounts).map((mount) => {
    const { machine, port } = formerMounts.find(({ kind }) => kind === mount.kind) ?? mount;
    return mount.machine === undefined ? { ...mount, machine, port } : mount;
  });
  return { ...service, host: place.host, mounts: planned, formerMounts };
}

/**
 * Tells the ledger which stores services have, and throws if that loses data. A later declaration of
 * the same service refines the earlier one. Call this before any step that the refusal must prevent.
 */
export async function declareServices(
  component: pulumi.Resource | undefined,
  declarations: readonly Declaration[],
): Promise<void> {
  if (!connection()) return;
  const recorded = await ledger().recorded;
  const services = declarations.map((each) => enter(each, recorded));
  noteResources(services.flatMap(({ ids }) => ids));

  const deadline = Date.now() + INLINE_WAIT_MS;
  for (;;) {
    const changed = once(ledger().events, "change");
    const all = await lossesAfterLooking(recorded);
    const own = all.filter(({ successor }) => successor && services.includes(successor));
    const refused = own.filter((loss) => !isAccepted(loss));
    const isCertain = refused.some(({ isProvisional }) => !isProvisional);
    // A provider sees only the component that it constructs.
    const isBlind = !isCertain && !pulumi.runtime.getStackResource();
    if (refused.length > 0 && refusesAtEnd()) return;
    if (refused.length === 0 || isBlind) return warnOf(own.filter(isAccepted), services, component);
    if (isCertain || (!isStartedByCli() && Date.now() >= deadline)) {
      // A host that would count as another machine has better advice.
      await allMachinesAccepted();
      throw refusal(lossProblem(refused), component);
    }
    // The new service must not start while the program may still declare the former service. If the
    // program never does, the program runs out of work, and deletions.ts refuses the update.
    await (isStartedByCli() ? changed : Promise.race([changed, setTimeout(deadline - Date.now())]));
  }
}

/** Declares ahead of its component that the recorded service `urn` takes its mounts to `place`. */
export async function declareMove(urn: string, place: Place): Promise<void> {
  const former = (await ledger().recorded).find(({ ids }) => ids.includes(urn));
  if (former)
    await declareServices(undefined, [{ ...former, mounts: mountsAt(place, former.mounts) }]);
}

function enter({ formerMounts, ...service }: Declaration, recorded: RecordedService[]): Service {
  const { services } = ledger();
  const earlier = services.findIndex((each) => isSameService(each, service));
  const first = services[earlier];
  if (first) {
    const { mounts, image } = service;
    const refined = { ...first, ids: [...first.ids, ...service.ids], mounts, image };
    services[earlier] = refined;
    return refined;
  }
  services.push(service);
  if (!formerMounts) return service;
  const index = recorded.findIndex((each) => isSameService(each, service));
  const former = recorded[index];
  if (former) recorded[index] = { ...former, mounts: formerMounts };
  else if (formerMounts.length > 0) recorded.push({ ...service, mounts: formerMounts });
  return service;
}

/** Returns the losses by what the run has seen so far. `unseen` gets the stores to look into. */
export function knownLosses(recorded: readonly Service[], unseen: Store[] = []): Loss[] {
  const { services, urns, contents } = ledger();
  const program: Program = { services, hasResource: (urn) => urns.has(urn) };
  return lossesOf(recorded.map(withoutDisposableStores), program, [], (store) => {
    const known = contents.get(keyOfStore(store));
    if (!known) unseen.push(store);
    return known ?? { kind: "unseen" };
  });
}

const withoutDisposableStores = (service: Service): Service => ({
  ...service,
  mounts: service.mounts.filter(({ machine }) => !isDisposable(machine)),
});

export const isDisposable = (machine: string | undefined): boolean =>
  machine === PRACTICE_MACHINE || (machine !== undefined && lostMachines().has(machine));

async function lossesAfterLooking(recorded: readonly Service[]): Promise<Loss[]> {
  const unseen: Store[] = [];
  const losses = knownLosses(recorded, unseen);
  if (unseen.length === 0) return losses;
  const look = async (store: Store) =>
    ledger().contents.set(keyOfStore(store), await lookInto(store, "thorough"));
  await Promise.all(unseen.map(look));
  return lossesAfterLooking(recorded);
}

export async function warnOf(
  accepted: readonly Loss[],
  staying: readonly Service[] = [],
  resource?: pulumi.Resource,
): Promise<void> {
  const { warnings } = ledger();
  const texts =
    accepted.length > 0 ? [acceptanceWarning(accepted)] : staying.map(standingAcceptanceWarning);
  for (const text of texts) {
    if (text === undefined || warnings.has(text)) continue;
    warnings.add(text);
    await logWarning(forTerminal(text), resource);
  }
}
