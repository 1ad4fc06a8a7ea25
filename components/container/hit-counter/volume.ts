import type * as pulumi from "@pulumi/pulumi";
import { declareServices, onPlace } from "../../host/data/ledger.ts";
import { placeOfEngine } from "../../host/data/places.ts";
import { storesAmong } from "../../host/data/stores.ts";
import { engineOf } from "../../host/engine/engine.ts";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import { possibleUrns, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { REDIS } from "./services.ts";

/** Declares the store of redis ahead of the container, so that a refusal also precedes the volume. */
export async function declareVolumeOf(
  redis: pulumi.Resource,
  name: string,
  names: Readonly<Record<"redis" | "volume", pulumi.Input<string>>>,
): Promise<void> {
  const source = await valueIfKnown(names.volume);
  const containerName = (await valueIfKnown(names.redis)) ?? name;
  const service = {
    ids: await possibleUrns(redis),
    component: name,
    title: `the container ${containerName}`,
    names: [containerName, name],
  };
  const stores = source === undefined ? undefined : storesAmong([{ source, target: REDIS.data }]);
  const place = await placeOfEngine(await engineOf(redis), engineHostOf(redis));
  await declareServices(redis, [await onPlace(service, stores, place)]);
}
