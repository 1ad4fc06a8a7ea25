import * as pulumi from "@pulumi/pulumi";
import { normalizeContainerPath } from "../../container/args/mounts.ts";
import type { Engine } from "../../host/engine/engine.ts";
import { refusal, unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { PlannedService } from "../plan/types.ts";
import { unsharedVolumeProblem } from "../read/values.ts";

// Reads the settings that an image brings along, which are known only once the engine has the image.

const settingsOf = (id: string, engine: Engine): ReturnType<Engine["image"]> =>
  engine.image(id).catch((error: Error) => {
    throw refusal(`cannot inspect the image ${id}: ${error.message}`);
  });

export function entrypointOf(
  image: pulumi.Output<string>,
  pendingEngine: Promise<Engine | undefined>,
): pulumi.Output<string[]> {
  return image.apply(async (id) => {
    const engine = await pendingEngine;
    // Under Pulumi's test mocks there is no engine to inspect the image on.
    if (!engine) return [];
    const settings = await settingsOf(id, engine);
    if (settings) return [...(settings.Entrypoint ?? [])];
    if (pulumi.runtime.isDryRun()) return unknown as string[];
    throw refusal(
      `the engine does not have the image ${id}; run pulumi up --refresh to restore the image`,
    );
  });
}

/** Throws if `volumes_from` would miss a volume that only the lender's image declares. */
export async function refuseUnsharedVolumes(
  { name, declared }: PlannedService,
  lender: string,
  lendersImage: pulumi.Output<string>,
  pendingEngine: Promise<Engine | undefined>,
): Promise<void> {
  const [id, engine] = await Promise.all([valueIfKnown(lendersImage), pendingEngine]);
  if (id === undefined || !engine) return;
  const settings = await settingsOf(id, engine);
  const targets = (declared.volumes ?? []).map(({ target }) => normalizeContainerPath(target));
  const missed = Object.keys(settings?.Volumes ?? {})
    .map(normalizeContainerPath)
    .find((path) => !targets.includes(path));
  if (missed !== undefined)
    throw refusal(forTerminal(`services.${name}.${unsharedVolumeProblem(lender, missed)}`));
}
