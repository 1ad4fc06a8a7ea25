import {
  type ContainerContext,
  inspectRecordedContainer,
  type RecordedContainer,
} from "../../container/declare/context.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { covers, isEmpty } from "../../internal/util/covers.ts";
import { digest } from "../../internal/util/digest.ts";

/** The outputs that differ between replicas of one version. A label has a digest of the ports. */
const OWN_OUTPUTS = [
  "id",
  "urn",
  "name",
  "hostname",
  "networkDatas",
  "ports",
  "mounts",
  "exitCode",
];

/** Returns a digest that is equal for replicas that were created from the same inputs. */
export function versionOf(container: RecordedContainer | undefined): string {
  const shared = Object.entries(container ?? {}).filter(
    ([key, value]) => !OWN_OUTPUTS.includes(key) && !key.startsWith("__") && !isEmpty(value),
  );
  return digest(Object.fromEntries(shared), ["command", "entrypoints", "tests"]);
}

/** The inputs that the engine checks only when it starts the new container. */
const START_INPUTS = [
  "image",
  "command",
  "entrypoints",
  "user",
  "workingDir",
  "volumes",
  "devices",
  "sysctls",
  "runtime",
  "logDriver",
] as const;

/** True if the provider's own step may fail to start the replacement of an existing container. */
export async function mayFailToStart({ engine, old, inputs }: ContainerContext): Promise<boolean> {
  if (!engine || !old) return false;
  const wanted = Object.fromEntries(START_INPUTS.map((key) => [key, inputs[key]]));
  if (!covers(old, await valueIfKnown(wanted))) return true;
  return (await inspectRecordedContainer(engine, old.id))?.State.Status === "created";
}
