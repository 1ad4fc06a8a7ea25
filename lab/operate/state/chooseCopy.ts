import type { Checkpoint } from "../../../toolchain/fileBackend.ts";
import { idsIn, type StateFileCondition } from "./copies.ts";
import type { Labelled } from "./labelled.ts";

type Loss = Exclude<StateFileCondition, { kind: "good" }>;

/** Which copy can replace a missing or damaged Pulumi state, or why no copy can. */
export type CopyChoice =
  | { readonly kind: "fits"; readonly copy: Checkpoint }
  /** The environment has neither a state nor objects, as after `pulumi stack rm`. */
  | { readonly kind: "nothing to restore" }
  /** Only the objects on a host that could not be inspected could confirm a copy. */
  | { readonly kind: "depends on unseen hosts" }
  | { readonly kind: "no copy" }
  /** The best copy is from an earlier life of the environment, or from another checkout's. */
  | { readonly kind: "of other objects"; readonly copy: Checkpoint };

/** `copies` are sorted newest first. */
export function chooseCopy(
  loss: Loss,
  copies: readonly Checkpoint[],
  { ids, unseen }: Labelled,
): CopyChoice {
  if (unseen.length > 0 && copies.length > 0) {
    const isAnyConfirmed = copies.some((copy) => recordsAny(copy, ids));
    if (!isAnyConfirmed) return { kind: "depends on unseen hosts" };
  }
  if (loss.kind === "missing" && ids.length === 0) return { kind: "nothing to restore" };

  const copy = bestCopy(loss, copies, ids);
  if (!copy) return { kind: "no copy" };
  const canBeCompared = copy.resources > 0 && ids.length > 0;
  if (canBeCompared && !recordsAny(copy, ids)) return { kind: "of other objects", copy };
  return { kind: "fits", copy };
}

/**
 * Returns the newest copy that has resources. The exception is a state that was damaged during the
 * first update ever, or the first update after a destroy. That update created all existing objects,
 * so the empty copy from before the update is the best.
 */
function bestCopy(
  loss: Loss,
  copies: readonly Checkpoint[],
  ids: readonly string[],
): Checkpoint | undefined {
  const [newest] = copies;
  const newestFull = copies.find(({ resources }) => resources > 0);
  if (newestFull && recordsAny(newestFull, ids)) return newestFull;
  const wasFirstUpdate = loss.kind === "damaged" && newest?.resources === 0;
  return wasFirstUpdate ? newest : newestFull;
}

export function recordsAny(copy: Checkpoint, objectIds: readonly string[]): boolean {
  const known = idsIn(copy);
  return objectIds.some((id) => known.has(id));
}
