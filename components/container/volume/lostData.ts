import { holdsData, storesOfContainer } from "../../host/data/stores.ts";
import type { StoredResource } from "../../internal/state/resource.ts";

/** Names the volumes and the writable folders of resources, which must be in plain text. */
export function lostData(resources: readonly StoredResource[]): string[] {
  return [...new Set(resources.flatMap(dataOf))];
}

function dataOf({ type, inputs, outputs }: StoredResource): string[] {
  if (type === "docker:index/volume:Volume") return [`the volume ${outputs?.name}`];
  if (type !== "docker:index/container:Container") return [];
  // A running program gets no inputs.
  const stores = storesOfContainer(inputs ?? outputs ?? {}).filter(holdsData);
  return stores.map(({ kind, name }) => `the ${kind} ${name}`);
}
