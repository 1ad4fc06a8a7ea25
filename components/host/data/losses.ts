import type { MountedStore, Store } from "../../internal/state/records/data.ts";
import { holdsData, isAnonymous, isOnSameMachine, isOnVm, type Service } from "./stores.ts";

// The ledger's one decision, as a pure function (docs/guides/data-on-hosts.md).

export interface Contents {
  /** `unseen` may have data that nobody can look at. `silent` means that the host gave no answer. */
  readonly kind: "missing" | "empty" | "data" | "unseen" | "silent";
  /** The first names in the store's top folder, if the login may read them. */
  readonly entries?: readonly string[] | undefined;
  /** Tells a volume from an earlier volume of that name. */
  readonly created?: string | undefined;
  /** The address of the machine, if the state does not say where the store is. */
  readonly foundOn?: string | undefined;
  readonly silence?: string | undefined;
}

export type ContentsOf = (store: Store) => Contents;

/** The program, as far as it has run. */
export interface Program {
  readonly services: readonly Service[];
  /** True if the program has the resource, which may not have told its stores yet. */
  hasResource(urn: string): boolean;
}

export interface Loss {
  readonly store: Store;
  readonly contents: Contents;
  /** The service that had the store. Undefined for a volume's own resource. */
  readonly former?: Service | undefined;
  /** The service that would go on without the store. */
  readonly successor?: Service | undefined;
  readonly cause: "deleted" | "unmounted" | "machine left";
  /** True if the rest of the program may still declare the former service. */
  readonly isProvisional?: boolean;
}

const UNSEEN: Contents = { kind: "unseen" };

const isEmpty = ({ kind }: Contents): boolean => kind === "missing" || kind === "empty";

export const isSameService = (one: Service, other: Service): boolean =>
  one.ids.some((id) => other.ids.includes(id));

/**
 * Returns what an update would lose. `deleted` are the volumes whose resources Pulumi would delete
 * or replace. Stores on lost machines and practice nodes must be left out of `recorded`.
 */
export function lossesOf(
  recorded: readonly Service[],
  program: Program,
  deleted: readonly Store[],
  contentsOf: ContentsOf,
): Loss[] {
  const newcomers = program.services.filter(
    (service) => !recorded.some((former) => isSameService(former, service)),
  );
  const ofServices = recorded.flatMap((former): Loss[] => {
    const stores = former.mounts.filter(holdsData);
    const successor = program.services.find((service) => isSameService(former, service));
    const isCluster = stores[0]?.kind === "etcd";
    if (successor && isCluster) return lostCopies(former, successor);
    if (successor) return stores.flatMap((each) => leftBy(each, former, successor, contentsOf));
    if (former.isRemoved || former.ids.some(program.hasResource)) return [];
    const losses = isCluster
      ? deletedCluster(former, newcomers)
      : stores.flatMap((each) => leftByNewcomers(each, former, newcomers, contentsOf));
    return losses.map((loss) => ({ ...loss, isProvisional: true }));
  });
  const ofVolumes = deleted.map(
    (store): Loss => ({ store, contents: contentsOf(store), cause: "deleted" }),
  );
  return [...ofVolumes.filter(({ contents }) => !isEmpty(contents)), ...ofServices];
}

/**
 * True if a mount shows the store's files, also as a part of a larger folder or volume. A mount whose machine
 * this run cannot know counts as staying.
 */
function shows(mount: Store, store: Store): boolean {
  const isAbove = store.name.startsWith(mount.name.replace(/\/?$/, "/"));
  const hasName = mount.name === store.name || isAbove;
  return mount.kind === store.kind && hasName && isBeside(mount, store);
}

const isBeside = (mount: Store, store: Store): boolean =>
  mount.machine === undefined || isOnSameMachine(mount, store);

const takesPlaceOf = (store: MountedStore, { name, path }: MountedStore): boolean =>
  name === store.name || path === store.path;

/** Returns the loss, if `successor` goes on without a store of `former` and without a copy. */
function leftBy(
  store: MountedStore,
  former: Service,
  successor: Service,
  contentsOf: ContentsOf,
): Loss[] {
  const { mounts, givesUp } = successor;
  if (givesUp === "all" || (givesUp === "anonymous" && isAnonymous(store.name))) return [];
  if (mounts.some((mount) => shows(mount, store))) return [];

  const added = mounts.filter((mount) => !former.mounts.some((each) => shows(mount, each)));
  const isInPlace = (mount: MountedStore) => takesPlaceOf(store, mount);
  // Another service writes such a volume, so only a reader that goes on reading can miss the data.
  if (store.isReadOnly && !added.some(isInPlace)) return [];

  const isMachineLeft = mounts.length > 0 && !mounts.some((each) => isBeside(each, store));
  const isVmLeft = isOnVm(store) && (isMachineLeft || added.some((each) => moves(store, each)));
  // A replaced VM answers in the preview, but not in the update.
  const contents = isVmLeft ? UNSEEN : contentsOf(store);
  if (isEmpty(contents)) return [];

  const hasOtherStore = ({ path }: MountedStore) =>
    former.mounts.some((each) => each.path === path);
  const candidates = added.filter((mount) => isInPlace(mount) || !hasOtherStore(mount));
  if (candidates.some((mount) => isCopy(contentsOf(mount), contents, isInPlace(mount)))) return [];

  const silent = candidates.map(contentsOf).find(({ kind }) => kind === "silent");
  const cause = isVmLeft || isMachineLeft ? "machine left" : "unmounted";
  return [{ store, contents: silent ?? contents, former, successor, cause }];
}

/** A host's volumes and folders may be on different disks, of which only one is replaced. */
const moves = (store: Store, mount: Store): boolean =>
  mount.kind === store.kind && !isBeside(mount, store);

/** Without the names of the files, only a store in the place of the original counts as its copy. */
function isCopy(copy: Contents, original: Contents, isInPlace: boolean): boolean {
  if (copy.kind !== "data") return false;
  if (!copy.entries || !original.entries) return isInPlace;
  // One shared name proves little, because both folders may have a file such as .gitkeep.
  const shared = original.entries.filter((entry) => copy.entries?.includes(entry));
  return 2 * shared.length > original.entries.length;
}

/** Returns the loss, if a new service goes on in the place of a service that the program lacks. */
function leftByNewcomers(
  store: MountedStore,
  former: Service,
  newcomers: readonly Service[],
  contentsOf: ContentsOf,
): Loss[] {
  const hasName = ({ names }: Service) => names.some((name) => former.names.includes(name));
  const hasImage = ({ image }: Service) => image !== undefined && image === former.image;
  const startsEmpty = (service: Service): boolean => {
    const written = service.mounts.filter(({ kind, isReadOnly }) => kind !== "etcd" && !isReadOnly);
    const alike = written.filter((mount) => takesPlaceOf(store, mount) || hasImage(service));
    // A preview may not know yet that the image gives each new container an anonymous volume.
    if (alike.length === 0) return hasImage(service) && isAnonymous(store.name);
    return alike.some((mount) => contentsOf(mount).kind !== "data");
  };
  const lossBy = (service: Service): Loss[] => leftBy(store, former, service, contentsOf);
  const takesOver = (service: Service): boolean =>
    service.mounts.some((mount) => !mount.isReadOnly && shows(mount, store));
  if (newcomers.some(takesOver)) return [];

  const heirs = newcomers.filter(
    (each) => hasName(each) || (!store.isReadOnly && startsEmpty(each)),
  );
  const losses = heirs.map(lossBy);
  return losses.some((each) => each.length === 0) ? [] : losses.flat();
}

/** Returns all copies of a cluster's keys, unless one copy lasts until new members have joined. */
function lostCopies(former: Service, successor: Service): Loss[] {
  const members = successor.mounts;
  const lasts = (copy: MountedStore): boolean => {
    if (members.some((each) => shows(each, copy))) return true;
    // Pulumi deletes a member that keeps its name first, and a member that is dropped last.
    const namesake = members.find(({ path }) => path === copy.path);
    return !isOnVm(copy) && (!namesake || isOnVm(namesake));
  };
  if (former.mounts.some(lasts)) return [];
  const loss = { contents: UNSEEN, former, successor, cause: "machine left" } as const;
  return former.mounts.map((store) => ({ ...loss, store }));
}

function deletedCluster(former: Service, newcomers: readonly Service[]): Loss[] {
  const clusters = newcomers.filter(({ mounts }) => mounts[0]?.kind === "etcd");
  const token = former.mounts[0]?.name;
  if (clusters.some(({ mounts }) => mounts[0]?.name === token)) return [];
  const loss = { contents: UNSEEN, former, successor: clusters[0], cause: "deleted" } as const;
  return former.mounts.map((store) => ({ ...loss, store }));
}
