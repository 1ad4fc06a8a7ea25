import * as pulumi from "@pulumi/pulumi";
import { guardData, guardsData } from "../../host/data/guard.ts";
import {
  lossBy,
  type MountedVolume,
  RENAME_REMEDY,
  renamesBetween,
} from "../../host/data/renamedVolumes.ts";
import { reportUnknown } from "../../internal/pulumi/probing.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { causeOf } from "../../internal/util/userError.ts";
import type { Mounts } from "../args/mounts.ts";
import type { ContainerContext } from "./context.ts";

/**
 * Throws if a volume that does not exist yet takes the place of a volume of the container. This is
 * not part of `checkPlace`, because a component's volume may get its name only after that check.
 */
export async function guardRenamedVolumes(context: ContainerContext): Promise<void> {
  const { component, name, engine, inputs, old } = context;
  if (!guardsData() || !engine || !old) return;
  const wanted = await valueIfKnown({ volumes: inputs.volumes, mounts: inputs.mounts });
  const renames = renamesBetween(writableVolumesIn(old), writableVolumesIn(wanted ?? {}));
  if (renames.length === 0) return;

  const names = renames.flatMap(({ from = "", to }) => [from, to]);
  const found = await engine.volumes(names).catch(async (error) => {
    const reason = `cannot tell whether the new volumes of ${old.name} exist: ${causeOf(error)}`;
    if (!pulumi.runtime.isDryRun()) throw refusal(reason, component);
    await reportUnknown(reason, component);
    return [];
  });
  const exists = (volume: string | undefined) => found.some(({ Name }) => Name === volume);
  const user = { component: name, host: "its host", user: `the container ${old.name}` };
  const lost = renames
    .filter(({ from, to }) => exists(from) && !exists(to))
    .map((each) => lossBy(each, user));
  await guardData(component, { former: [], lost, remedy: RENAME_REMEDY });
}

function writableVolumesIn({ volumes, mounts }: Mounts): MountedVolume[] {
  const found: MountedVolume[] = [];
  for (const { volumeName, containerPath = "", readOnly } of volumes ?? []) {
    if (volumeName && !readOnly) found.push({ value: volumeName, target: containerPath });
  }
  for (const { type, source, target, readOnly } of mounts ?? []) {
    if (type === "volume" && source && !readOnly) found.push({ value: source, target });
  }
  return found;
}
