import * as pulumi from "@pulumi/pulumi";
import { VOLUME_TYPE } from "../../host/data/volumes.ts";
import { possibleUrns } from "../../internal/pulumi/sdk.ts";
import { recordedChild, storedChild } from "../../internal/state/fromSdk.ts";
import { childUrn, nameIn } from "../../internal/util/urn.ts";
import { COMPONENT_TYPE, CONTAINER_TYPE } from "../declare/context.ts";

type Names = Readonly<Record<"redis" | "web" | "volume", Promise<string>>>;

/**
 * Returns the names of a counter's objects on the engine. The names in the state come first, so
 * that neither a renamed stack nor a program that drops `names` gets a new, empty volume.
 */
export function defaultNames(counter: pulumi.Resource, name: string): Names {
  const words = `${pulumi.getProject()}-${pulumi.getStack()}-${name}`;
  const prefix = words.replaceAll(/[^\w.-]+/g, "-").replace(/^[_.-]+/, "");
  const urns = possibleUrns(counter);
  const containerName = async (suffix: string): Promise<string | undefined> => {
    const parents = (await urns).map((urn) => childUrn(urn, COMPONENT_TYPE, nameIn(urn) + suffix));
    return (await recordedChild<{ name: string }>(parents, CONTAINER_TYPE))?.name;
  };
  const volume = urns.then((all) => storedChild(all, VOLUME_TYPE, "-hits"));
  return {
    redis: containerName("-redis").then((recorded) => recorded ?? `${prefix}-redis`),
    web: containerName("").then((recorded) => recorded ?? `${prefix}-web`),
    volume: volume.then((recorded) => `${recorded?.outputs?.name ?? prefix}`),
  };
}
