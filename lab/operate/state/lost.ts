import {
  backendFolder,
  CHECKOUT_BACKEND,
  CHECKOUT_URL,
  type Checkpoint,
} from "../../../toolchain/fileBackend.ts";
import { LabError } from "../../hosts/errors.ts";
import { sh } from "../../hosts/shell.ts";
import { goodCopies, idsIn, lookAtState, type StateFileCondition } from "./copies.ts";
import { labelledObjects } from "./labelled.ts";

/** A lost state: why, and the copy that replaces it. */
export interface LostState {
  readonly copy: Checkpoint;
  readonly why: string;
}

export const notUp = (environment: string): LabError =>
  new LabError(
    `environment ${environment} is not up, so there is nothing to recover: npm start -- ${environment}`,
  );

/** Refuses an environment whose state in a file backend is damaged. */
export function refuseDamaged(
  environment: string,
  backendUrl = process.env.PULUMI_BACKEND_URL ?? "",
): void {
  const backend = backendFolder(backendUrl);
  const state = backend === undefined ? undefined : lookAtState(backend, environment);
  if (state?.kind !== "damaged") return;
  throw new LabError(
    `${stateProblem(environment, state, 0)}; to bring it back: npx lab recover ${environment}`,
  );
}

/**
 * Returns the copy that replaces a lost state; undefined if the state is good, or nothing needs
 * one.
 */
export async function lostState(
  backend: string,
  environment: string,
): Promise<LostState | undefined> {
  const state = lookAtState(backend, environment);
  if (state.kind === "good") return undefined;
  const { ids: there, unseen } = await labelledObjects(environment);
  const copies = goodCopies(backend, environment);
  if (unseen.length > 0 && copies.length > 0 && !copies.some((copy) => knows(copy, there))) {
    throw new LabError(
      `cannot tell which copy replaces the ${state.kind} state of environment ${environment} (${unseen.join("; ")}): ` +
        "fix that first; set gone: true only for a host that no longer exists",
    );
  }
  if (state.kind === "missing" && there.length === 0) return undefined;
  const why = stateProblem(environment, state, there.length);
  const copy = copyFor(state, copies, there);
  const inCheckout = copy ? undefined : checkoutFix(backend, environment, there);
  if (inCheckout !== undefined) throw new LabError(`${why}: ${inCheckout}`);
  const otherwise =
    `if another checkout or backend has its state, work there; otherwise remove its objects with ` +
    `npx lab sweep ${environment} --yes, then npm start -- ${environment}`;
  if (!copy) throw new LabError(`${why}, and there is no good copy of it: ${otherwise}`);
  if (copy.resources > 0 && there.length > 0 && !knows(copy, there)) {
    const time = copy.time.toISOString();
    throw new LabError(
      `${why}, and the newest good copy of it, from ${time}, has none of the existing objects: ${otherwise}`,
    );
  }
  return { copy, why };
}

/**
 * Returns the copy that replaces a state: the newest with resources. Exception: if the first run
 * ever, or the first after a destroy, has damaged the state, the empty copy from before that run,
 * which created everything that exists.
 */
export function copyFor(
  state: StateFileCondition,
  copies: readonly Checkpoint[],
  there: readonly string[],
): Checkpoint | undefined {
  const [newest] = copies;
  const full = copies.find(({ resources }) => resources > 0);
  if (state.kind === "damaged" && newest?.resources === 0 && !(full && knows(full, there)))
    return newest;
  return full;
}

/**
 * Says how to reach an environment's state if this checkout has the state, or a copy with some of
 * these objects, while another backend is in use. `backend` is the folder of the backend in use, if
 * it is a file backend.
 */
export function checkoutFix(
  backend: string | undefined,
  environment: string,
  objectIds: readonly string[],
): string | undefined {
  if (backend === CHECKOUT_BACKEND) return undefined;
  const variable = sh`PULUMI_BACKEND_URL=${CHECKOUT_URL}`;
  if (lookAtState(CHECKOUT_BACKEND, environment).kind !== "missing") {
    return `its state is in this checkout; to use that state, run export ${variable}`;
  }
  if (!goodCopies(CHECKOUT_BACKEND, environment).some((copy) => knows(copy, objectIds)))
    return undefined;
  return `this checkout has a copy of its state; to restore the copy, run ${variable} ${sh`npx lab recover ${environment}`}`;
}

function knows(copy: Checkpoint, there: readonly string[]): boolean {
  const known = idsIn(copy);
  return there.some((id) => known.has(id));
}

export const stateProblem = (
  environment: string,
  state: Exclude<StateFileCondition, { kind: "good" }>,
  objects: number,
): string =>
  state.kind === "damaged"
    ? `the state of environment ${environment} is damaged: ${state.reason}`
    : `environment ${environment} has no state here, but ${objects} containers and networks carry its labels`;
