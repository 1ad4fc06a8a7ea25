import { COMPOSE_SERVICE } from "../../internal/util/dockerNames.ts";
import { MACHINE_LABEL } from "../../internal/util/identity.ts";
import type { History } from "./history.ts";
import type { StoreId } from "./types.ts";

/** Where a service had its data before this update. */
export interface FormerService {
  readonly name: string;
  readonly machine: string | undefined;
  readonly stores: readonly StoreId[];
}

export function formerServicesOf(history: History): FormerService[] {
  const recorded = Object.entries(history.record?.services ?? {}).map(([name, { machine }]) => ({
    name,
    machine,
    stores: formerStoresOf(history, name),
  }));
  // A failed update may have dropped a service from the record, and kept its containers.
  const survivors = servicesOfContainers(history).filter(
    ({ name }) => !recorded.some((each) => each.name === name),
  );
  return [...recorded, ...survivors];
}

function servicesOfContainers({ containers }: History): FormerService[] {
  return [...containers.values()].flatMap(({ labels, binds, mounts }) => {
    const labelled = (key: string) => labels.find(({ label }) => label === key)?.value;
    const name = labelled(COMPOSE_SERVICE);
    const stores = binds.flatMap(({ volumeName, hostPath, readOnly }): StoreId[] => {
      if (volumeName) return [{ kind: "volume", value: volumeName }];
      return hostPath && !readOnly ? [{ kind: "folder", value: hostPath }] : [];
    });
    for (const { type, source, readOnly } of mounts) {
      if (source && type === "volume") stores.push({ kind: "volume", value: source });
      if (source && type === "bind" && !readOnly) stores.push({ kind: "folder", value: source });
    }
    return name === undefined ? [] : { name, machine: labelled(MACHINE_LABEL), stores };
  });
}

/** Returns the named volumes and writable folders that a service had in the last update. */
function formerStoresOf(history: History, service: string): StoreId[] {
  const { volumes = [], folders = [] } = history.record?.services[service] ?? {};
  return [
    ...volumes.map((value): StoreId => ({ kind: "volume", value })),
    ...folders.map((value): StoreId => ({ kind: "folder", value })),
  ];
}
