import { local } from "@pulumi/command";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { bareScript } from "../host-script/scriptText.ts";
import { quote, word } from "../lib/quote.ts";
import { valueIfKnown } from "../lib/sdk.ts";
import { veto } from "../lib/veto.ts";
import type { ContainerArgs } from "./args.ts";
import type { Declared } from "./resource.ts";
import type { Scene } from "./scene.ts";
import { asSecretAsEngine, recordedStep, repair, step } from "./steps.ts";
import { needsRestart, startProblem } from "./wait.ts";

const TURN = bareScript(new URL("turn.sh", import.meta.url));

/**
 * The step `ready`, which is in the state once the container has been ready, and fails otherwise. The wait only reads, so it comes before
 * the step and takes none of Pulumi's parallel slots. A container that has failed before gets another chance in the step `restart`.
 */
export async function becomeReady(
  scene: Scene,
  args: ContainerArgs,
  inputs: docker.ContainerArgs,
  declared: Declared,
  wasCutOff: boolean,
): Promise<local.Command> {
  const { container, isUpgrade, unlabelled, stays } = declared;
  const [id, last] = await Promise.all([valueIfKnown(container.id), recordedStep(scene, "ready")]);
  const isOld = Boolean(id) && id === scene.old?.id;
  const wasReady = isOld && (isUpgrade || last?.triggers?.[0] === id);
  const restarts = id && isOld && !wasReady && (await needsRestart(scene, args, id));
  await repair(scene, "restart", restarts ? [`attach restart ${quote(id)}`] : [], container);
  const problem =
    id && (!wasReady || (wasCutOff && args.restartOnReconnect)) ? await startProblem(scene, args, id) : undefined;
  if (problem && wasReady) await pulumi.log.warn(problem, scene.component);

  // Pulumi deletes this step just before the container. If that is left after all, the step's next creation starts it again.
  const { interpreter, environment } = scene.engine?.shell ?? {};
  const takesTurns = !stays && !args.job && (await valueIfKnown([inputs.networksAdvanced]))?.[0] !== undefined;
  const onEngine = (line: string) =>
    asSecretAsEngine(scene, [...(interpreter ?? []), `sh -s ${line}`].map(word).join(" "));
  const leave = pulumi
    .all([container.id, inputs.destroyGraceSeconds])
    .apply(([id, seconds]) => onEngine(`leave ${word(id)} ${seconds}`));
  const script = {
    // If this fails, so does the provider's step, unless the container is gone already.
    ...(takesTurns &&
      interpreter && {
        stdin: TURN,
        delete: pulumi.interpolate`${leave} || true`,
        update: "true",
        logging: "none" as const,
      }),
    ...(takesTurns && interpreter && wasReady && last && { create: onEngine(`stay ${word(`${id}`)}`) }),
    environment: asSecretAsEngine(scene, {
      ...(takesTurns && environment),
      ...(isOld && unlabelled && { DIGESTS: unlabelled }),
    }),
  };
  return step(
    scene,
    "ready",
    local.Command,
    { ...script, triggers: [container.id] },
    {
      deleteBeforeReplace: true,
      protect: false,
      ignoreChanges:
        !interpreter && pulumi.runtime.isDryRun()
          ? ["create", "stdin", "delete", "update", "logging", "environment"]
          : ["create"],
      ...veto(`${scene.urns[0]} ready`, problem),
    },
  );
}
