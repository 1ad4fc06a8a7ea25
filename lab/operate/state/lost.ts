import { sh } from "../../../components/lib/util/shell.ts";
import {
  backendFolder,
  CHECKOUT_BACKEND,
  CHECKOUT_URL,
  type Checkpoint,
} from "../../../toolchain/fileBackend.ts";
import { LabError } from "../../hosts/errors.ts";
import { goodCopies, idsIn, inspectStateFile, type StateFileCondition } from "./copies.ts";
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

/** Throws if the environment's state file in a Pulumi file backend is damaged. */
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
  const { ids: existingIds, unseen } = await labelledObjects(environment);
  const copies = goodCopies(backend, environment);
  if (
    unseen.length > 0 &&
    copies.length > 0 &&
    !copies.some((copy) => recordsAny(copy, existingIds))
  ) {
    throw new LabError(
      `cannot tell which copy replaces the ${state.kind} state of environment ` +
        `${environment} (${unseen.join("; ")}): ` +
        "fix that first; set gone: true only for a host that no longer exists",
    );
  }
  if (state.kind === "missing" && existingIds.length === 0) return undefined;
  const why = stateProblem(environment, state, existingIds.length);
  const copy = copyFor(state, copies, existingIds);
  const inCheckout = copy ? undefined : checkoutFix(backend, environment, existingIds);
  if (inCheckout !== undefined) throw new LabError(`${why}: ${inCheckout}`);
  const otherwise =
    "if another checkout or backend has its state, work there; otherwise remove " +
    "its objects with " +
    `npx lab sweep ${environment} --yes, then npm start -- ${environment}`;
  if (!copy) throw new LabError(`${why}, and there is no good copy of it: ${otherwise}`);
  if (copy.resources > 0 && existingIds.length > 0 && !recordsAny(copy, existingIds)) {
    const time = copy.time.toISOString();
    throw new LabError(
      `${why}, and the newest good copy of it, from ${time}, has none of the ` +
        `existing objects: ${otherwise}`,
    );
  }
  return { copy, why };
}

/**
 * Chooses the state copy to restore, normally the newest copy that has resources. The exception is
 * a state that was damaged during the first update ever, or the first update after a destroy. That
 * update created all existing objects, so the empty copy from before the update is chosen.
 */
export function copyFor(
  state: StateFileCondition,
  copies: readonly Checkpoint[],
  existingIds: readonly string[],
): Checkpoint | undefined {
  const [newest] = copies;
  const full = copies.find(({ resources }) => resources > 0);
  if (
    state.kind === "damaged" &&
    newest?.resources === 0 &&
    !(full && recordsAny(full, existingIds))
  )
    return newest;
  return full;
}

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

function recordsAny(copy: Checkpoint, objectIds: readonly string[]): boolean {
  const known = idsIn(copy);
  return objectIds.some((id) => known.has(id));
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
