import { UserError } from "../components/internal/util/userError.ts";

/**
 * The result of checking for something that the set-up must provide, such as the Pulumi CLI. The
 * object has the field `there` if the requirement is already met, or the field `missing` if
 * something must be installed.
 */
export type StepState =
  | { readonly there: string }
  | {
      /**
       * Tells the user what will be installed, for example `a Docker engine (docker.io, by apt)`.
       */
      readonly missing: string;
      /**
       * Installs the missing software or image, and returns a description of the result for the
       * set-up's output.
       */
      readonly install: () => Promise<string>;
    };

/**
 * One thing that the set-up must provide on this machine, such as the Pulumi CLI. `look` only
 * checks for the requirement, and changes nothing.
 */
export interface Step {
  readonly name: string;
  readonly look: () => Promise<StepState>;
}

/** A failure of the set-up. The message is printed for the user, without a stack trace. */
export class SetupError extends UserError {}

export const say = (line: string): void => console.log(`set-up: ${line}`);

/** Formats the time elapsed since a `performance.now()` value, for example `1.5 s`. */
export const elapsed = (since: number): string =>
  `${((performance.now() - since) / 1000).toFixed(1)} s`;

/**
 * Runs set-up steps. Each lane is a list of steps that run in sequence, and the lanes run in
 * parallel. Prints a summary of what will be installed, then the result and duration of each step.
 */
export async function runSetupSteps(lanes: readonly (readonly Step[])[]): Promise<void> {
  const began = performance.now();
  const planned = new Map(
    await Promise.all(lanes.flat().map(async (step) => [step, await step.look()] as const)),
  );
  const missing = [...planned.values()]
    .filter((state) => "missing" in state)
    .map((state) => state.missing);
  if (missing.length > 0) say(`will install or start on this machine: ${missing.join("; ")}`);
  const runLane = async (steps: readonly Step[]) => {
    for (const step of steps) await runStep(step, planned.get(step));
  };
  await Promise.all(lanes.map(runLane));
  say(`done in ${elapsed(began)}`);
}

async function runStep({ name, look }: Step, planned?: StepState): Promise<void> {
  if (planned && "there" in planned) return say(`${name}: ${planned.there}, already present`);
  const began = performance.now();
  // Check again whether this set-up step has anything to install, because an earlier step may have
  // provided what was missing. For example, starting the Docker engine makes the engine's existing
  // images available.
  const found = await look();
  if ("there" in found) return say(`${name}: ${found.there}, now present`);
  say(`${name}: installing ${found.missing}`);
  say(`${name}: ${await found.install()}, done in ${elapsed(began)}`);
}
