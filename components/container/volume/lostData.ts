import type { StoredResource } from "../../internal/state/resource.ts";
import { type Mounts, mayHoldData } from "../args/mounts.ts";

/** Names the volumes and the writable folders of resources, which must be in plain text. */
export function lostData(resources: readonly StoredResource[]): string[] {
  return [...new Set(resources.flatMap(dataOf))];
}

function dataOf({ type, inputs, outputs }: StoredResource): string[] {
  if (type === "docker:index/volume:Volume") return [`the volume ${outputs?.name}`];
  if (type !== "docker:index/container:Container") return [];
  // A running program gets no inputs.
  const { volumes, mounts } = (inputs ?? outputs ?? {}) as Mounts;
  const ofVolumes = (volumes ?? []).map(({ volumeName, hostPath, readOnly }) =>
    volumeName
      ? { type: "volume", source: volumeName, readOnly }
      : { type: "bind", source: hostPath, readOnly },
  );
  return [...ofVolumes, ...(mounts ?? [])].flatMap(({ type: kind, source, readOnly }) => {
    if (source && kind === "volume") return `the volume ${source}`;
    return source && kind === "bind" && !readOnly && mayHoldData(source)
      ? `the folder ${source}`
      : [];
  });
}
