import { sh } from "../../../components/internal/index.ts";
import {
  backendFolder,
  CHECKOUT_BACKEND,
  CHECKOUT_URL,
  type Checkpoint,
} from "../../../toolchain/fileBackend.ts";
import { LabError } from "../../hosts/errors.ts";
import { chooseCopy, recordsAny } from "./chooseCopy.ts";
import { goodCopies, inspectStateFile, type StateFileCondition } from "./copies.ts";
import { labelledObjects } from "./labelled.ts";

/**
 * A missing or damaged Pulumi state: `why` describes the problem, and `copy` is the copy to
 * restore.
 */
export interface LostState {
  readonly copy: Checkpoint;
  readonly why: string;
}

export const notUp = (environment: string): LabError =>
  new LabError(
    `environment ${environment} is not up, so there is nothing to recover: npm start -- ${environment}`,
  );

export function refuseDamaged(
  environment: string,
  backendUrl = process.env.PULUMI_BACKEND_URL ?? "",
): void {
  const backend = backendFolder(backendUrl);
  const state = backend === undefined ? undefined : inspectStateFile(backend, environment);
  if (state?.kind !== "damaged") return;
  throw new LabError(
    `${stateProblem(environment, state, 0)}; to restore the state: npx lab recover ${environment}`,
  );
}

/**
 * Finds the copy to restore for a missing or damaged Pulumi state. Returns undefined if the state
 * is good, or if the state is missing and none of the environment's objects exist. Throws if no
 * copy fits.
 */
export async function lostState(
  backend: string,
  environment: string,
): Promise<LostState | undefined> {
  const state = inspectStateFile(backend, environment);
  if (state.kind === "good") return undefined;
  const existing = await labelledObjects(environment);
  const choice = chooseCopy(state, goodCopies(backend, environment), existing);
  const why = stateProblem(environment, state, existing.ids.length);
  switch (choice.kind) {
    case "nothing to restore":
      return undefined;
    case "fits":
      return { copy: choice.copy, why };
    case "depends on unseen hosts":
      throw new LabError(
        `cannot tell which copy replaces the ${state.kind} state of environment ` +
          `${environment} (${existing.unseen.join("; ")}): ` +
          "fix that first; set gone: true only for a host that no longer exists",
      );
    case "no copy": {
      const inCheckout = checkoutFix(backend, environment, existing.ids);
      if (inCheckout !== undefined) throw new LabError(`${why}: ${inCheckout}`);
      throw new LabError(`${why}, and there is no good copy of it: ${startOver(environment)}`);
    }
    case "of other objects":
      throw new LabError(
        `${why}, and the newest good copy of it, from ${choice.copy.time.toISOString()}, ` +
          `has none of the existing objects: ${startOver(environment)}`,
      );
  }
}

const startOver = (environment: string): string =>
  "if another checkout or backend has its state, work there; otherwise remove its objects, " +
  "whose volumes may be the only copy of their data, with " +
  `npx lab sweep ${environment} --yes, then npm start -- ${environment}`;

/**
 * Returns advice on switching to the Pulumi file backend in this checkout, if another backend is in
 * use but the checkout has the environment's state, or a backup of a state that records any of the
 * Docker ids in `objectIds`. `backend` is the folder of the backend in use, or undefined if that
 * backend is not a file backend.
 */
export function checkoutFix(
  backend: string | undefined,
  environment: string,
  objectIds: readonly string[],
): string | undefined {
  if (backend === CHECKOUT_BACKEND) return undefined;
  const variable = sh`PULUMI_BACKEND_URL=${CHECKOUT_URL}`;
  if (inspectStateFile(CHECKOUT_BACKEND, environment).kind !== "missing") {
    return `its state is in this checkout; to use that state, run export ${variable}`;
  }
  if (!goodCopies(CHECKOUT_BACKEND, environment).some((copy) => recordsAny(copy, objectIds)))
    return undefined;
  const recover = sh`npx lab recover ${environment}`;
  return `this checkout has a copy of its state; to restore the copy, run ${variable} ${recover}`;
}

export const stateProblem = (
  environment: string,
  state: Exclude<StateFileCondition, { kind: "good" }>,
  objects: number,
): string =>
  state.kind === "damaged"
    ? `the state of environment ${environment} is damaged: ${state.reason}`
    : `environment ${environment} has no state here, but ${objects} containers ` +
      "and networks carry its labels";
