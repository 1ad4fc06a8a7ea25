import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { containerOptions } from "../lib/containerOptions.ts";
import { DIGESTS_LABEL } from "../lib/digest.ts";
import { connection, lateList, transformedLast } from "../lib/sdk.ts";
import { veto } from "../lib/veto.ts";
import { replacementProblem, warnIfLacksKill } from "./adoption.ts";
import { type Changes, findChanges, MISREAD } from "./changes.ts";
import { type Scene, warnIfRenamed } from "./scene.ts";
import { recordedStep } from "./steps.ts";
import { type KeptVolumes, withVolumes } from "./volumes.ts";

/** Inputs for new containers only, and one that the engine fills in. */
const NEVER_COMPARED = ["mounts", "stopTimeout", "wait", "waitTimeout", "memorySwap"];

export interface Declared {
  readonly container: docker.Container;
  readonly unlabelled: Changes["unlabelled"];
  /** Whether an earlier release has made the existing container, and found it ready. */
  readonly isUpgrade: boolean;
}

/** The container itself. Its volumes and digests are added after the program's transformations, which may change inputs or ignore them. */
export async function declareContainer(scene: Scene, volumes: KeptVolumes): Promise<Declared> {
  const { component, name, inputs, opts, old, urns } = scene;
  await Promise.all([warnIfRenamed(scene), warnIfLacksKill(scene)]);
  const isUpgrade =
    old !== undefined &&
    !old.labels?.some(({ label }) => label === DIGESTS_LABEL) &&
    !(await recordedStep(scene, "ready"));
  const refusal = veto(`${urns[0]}`, volumes.problem ?? (await replacementProblem(scene)));
  const options = pulumi.mergeOptions(containerOptions(component, opts), {
    dependsOn: volumes.record,
    replaceOnChanges: [...MISREAD],
    // After an update that failed because of a missing alias, the state has this component, and Pulumi no longer passes its aliases on.
    ...(old && opts?.aliases && { aliases: [old.urn] }),
    ...(inputs.attach && { additionalSecretOutputs: ["containerLogs"] }),
  });

  let changes: Promise<Changes> | undefined;
  const complete: pulumi.ResourceTransformation = ({ props, opts }) => {
    // Mocks have no container to compare with, and a test expects the labels that its program has given.
    if (!connection()) return { props, opts: pulumi.mergeOptions(opts, { ignoreChanges: [...MISREAD] }) };
    const given = props as docker.ContainerArgs;
    const ignored = lateList();
    changes = findChanges(scene, given, opts.ignoreChanges ?? []);
    const labels = changes.then(({ digests, ignoreChanges }) => {
      ignored.fill([...ignoreChanges, ...NEVER_COMPARED]);
      return pulumi
        .all([given.labels, digests])
        .apply(([own = [], value]) => [...own, { label: DIGESTS_LABEL, value }]);
    });
    return {
      props: { ...props, labels, mounts: withVolumes(given, volumes) },
      // Release 42bc41b has stored another trigger. Pulumi takes no trigger for no change.
      opts: { ...opts, ...refusal, ignoreChanges: ignored.list, ...(isUpgrade && { replacementTrigger: undefined }) },
    };
  };
  const container = transformedLast(component, complete, () => new docker.Container(name, inputs, options));
  return { container, unlabelled: (await changes)?.unlabelled, isUpgrade };
}
