import { posix } from "node:path";
import { mayHoldData } from "../../host/data/stores.ts";
import { pathsOverlap } from "../model/paths.ts";
import type { ComposeModel, Service } from "../model/types.ts";
import type { PlannedBind, PlannedService, Store, StoreId } from "./types.ts";

// Every rule about data identifies a volume or folder through this file. A volume's key, the name
// of the service and the target of the mount may all change while the data stays the same.

export function planStores(
  model: ComposeModel,
  { volumes = [] }: Service,
  binds: readonly PlannedBind[],
): Store[] {
  const stores: Store[] = [];
  for (const { type, source: key, target, read_only: readOnly = false } of volumes) {
    if (type !== "volume" || key === undefined) continue;
    const { name: value = key, external: isExternal = false } = model.volumes?.[key] ?? {};
    stores.push({ kind: "volume", value, source: key, target, readOnly, isExternal });
  }
  for (const { hostPath: value, projectPath, outsidePath, target, readOnly } of binds) {
    if (!mayHoldData(value)) continue;
    const source = projectPath ?? outsidePath ?? value;
    const isExternal = projectPath === undefined;
    stores.push({ kind: "folder", value, source, target, readOnly, isExternal });
  }
  return stores;
}

export const volumesOf = ({ stores }: PlannedService): Store[] =>
  stores.filter(({ kind }) => kind === "volume");

export const volumeNamesOf = (service: PlannedService): string[] => [
  ...new Set(volumesOf(service).map(({ value }) => value)),
];

/** A folder that is only read has the project's files, or the host's. */
export const holdsData = ({ kind, readOnly }: Store): boolean => kind === "volume" || !readOnly;

/** True for a path such as /var/log, of which each host is expected to have its own. */
export const isPerHost = ({ kind, isExternal }: Store): boolean => kind === "folder" && isExternal;

/** True if two stores are the same, or if one folder contains the other. */
export function storesOverlap(one: StoreId, other: StoreId): boolean {
  if (one.kind !== other.kind) return false;
  if (one.kind === "volume") return one.value === other.value;
  const areComparable = posix.isAbsolute(one.value) === posix.isAbsolute(other.value);
  return areComparable && pathsOverlap(one.value, other.value);
}
