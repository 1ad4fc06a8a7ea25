import * as pulumi from "@pulumi/pulumi";
import { withoutDependencies } from "../../internal/pulumi/gated.ts";
import { stackOwner } from "../../internal/pulumi/ownLabels.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { StorageRecord } from "../../internal/state/records/container.ts";
import { storageOf } from "../args/mounts.ts";
import { renamedStackProblem } from "../volume/renamedStack.ts";
import type { ContainerContext } from "./context.ts";
import { recordedStep } from "./steps.ts";

/**
 * Throws if the container's named volumes or writable folders change along with the stack's name.
 * Otherwise returns the variables that the step `volumes` records for the next comparison. The
 * step has the storage too, because a refused update may already have deleted the container
 * together with its network.
 */
export async function guardAgainstRename(
  context: ContainerContext,
): Promise<pulumi.Output<Record<string, string>>> {
  const { component, inputs, old = {} } = context;
  const recorded = StorageRecord.read(await recordedStep(context, "volumes"));
  const owner = stackOwner();
  const storage = pulumi
    .output({ volumes: inputs.volumes, mounts: inputs.mounts })
    .apply(storageOf);
  const problem = renamedStackProblem({
    formerOwner: recorded?.owner,
    owner,
    former: recorded?.storage ?? storageOf(old),
    planned: (await valueIfKnown(storage)) ?? [],
  });
  if (problem) throw refusal(problem, component);
  return withoutDependencies(storage).apply(
    (known): Record<string, string> =>
      known.length === 0 ? {} : StorageRecord.format({ owner, storage: known }),
  );
}
