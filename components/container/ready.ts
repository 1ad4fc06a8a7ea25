import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { bareScript } from "../host-script/scriptText.ts";
import { quote, word } from "../lib/quote.ts";
import { unknown, valueIfKnown } from "../lib/sdk.ts";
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
 * The result resolves after the step.
 */
export async function becomeReady(
  scene: Scene,
  args: ContainerArgs,
  declared: Declared,
  wasCutOff: boolean,
): Promise<pulumi.Output<unknown>> {
  const { container, isUpgrade, unlabelled } = declared;
  const [id, last] = await Promise.all([valueIfKnown(container.id), recordedStep(scene, "ready")]);
  const isOld = Boolean(id) && id === scene.old?.id;
  const wasReady = isOld && (isUpgrade || last?.triggers?.[0] === id);
  const restarts = id && isOld && !wasReady && (await needsRestart(scene, args, id));
  await repair(scene, "restart", restarts ? [`attach restart ${quote(id)}`] : [], container);
  const waits = !wasReady || (wasCutOff && args.restartOnReconnect);
  const problem = id && waits ? await startProblem(scene, args, id) : undefined;
  if (problem && wasReady) await pulumi.log.warn(problem, scene.component);

  const turn = await leavingInTurn(scene, declared, wasReady && !isUpgrade);
  const environment = asSecretAsEngine(scene, {
    ...scene.engine?.shell.environment,
    ...(isOld && unlabelled && { DIGESTS: unlabelled }),
  });
  const options = {
    // Only if its deletion stops the current container, because this also replaces what depends on the step.
    deleteBeforeReplace: wasReady,
    // It must follow its container, which can be unprotected and replaced in one update.
    protect: false,
    ignoreChanges: ["create", ...(turn ? [] : Object.keys(UNDECIDED))],
    ...veto(`${scene.urns[0]} ready`, problem),
  };
  const ready = step(
    scene,
    "ready",
    local.Command,
    { environment, ...(turn ?? UNDECIDED), triggers: [container.id] },
    options,
  );
  // Unlike its id, its URN is known in the preview of an upgrade, which then shows no change of what depends on the container.
  return problem ? ready.id : ready.urn;
}

const UNDECIDED: local.CommandArgs = Object.fromEntries(
  ["stdin", "delete", "update", "logging", "environment"].map((key) => [key, unknown]),
);

/**
 * Pulumi deletes the step just before the container, so that is where the container stops in its turn. If it is left after all, the
 * step's next creation starts it again. Undefined if a preview does not know the engine or the networks.
 */
async function leavingInTurn(
  scene: Scene,
  { container, stays }: Declared,
  mayHaveLeft: boolean,
): Promise<local.CommandArgs | undefined> {
  const { engine, inputs } = scene;
  const known = await valueIfKnown({ networks: inputs.networksAdvanced });
  if (!engine || !known) return pulumi.runtime.isDryRun() ? undefined : {};
  if (stays || inputs.attach || !known.networks) return {};
  const run = (verb: string) =>
    pulumi.all([container.id, inputs.destroyGraceSeconds]).apply(([id, seconds]) => {
      const words = [...engine.shell.interpreter, `sh -s ${verb} ${word(id)} ${seconds}`];
      return pulumi.output(asSecretAsEngine(scene, words.map(word).join(" ")));
    });
  return {
    stdin: TURN,
    ...(mayHaveLeft && { create: run("stay") }),
    update: "true",
    // If this fails, the provider stops the container, or reports why it cannot.
    delete: pulumi.interpolate`${run("leave")} || true`,
    logging: "none",
  };
}
