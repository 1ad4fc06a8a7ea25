import { withVerbs } from "../../../components/host/index.ts";
import {
  assignments,
  COMPOSE_PROJECT,
  errorTail,
  type ObjectKind,
  readScript,
  unlessGone,
} from "../../../components/internal/index.ts";
import { removeContainer } from "../../recovery/removeContainer.ts";
import { environmentOwnerMark } from "../../verify/declared/ours.ts";
import { ORPHAN_KINDS } from "./kinds.ts";
import type { Leftover } from "./survey.ts";

/**
 * The result of trying to remove an orphan. The outcome `gone` means that something else had
 * already removed the orphan. For the outcomes `stays` and `failed`, `reason` says why the orphan
 * still exists.
 */
export interface Removal {
  readonly leftover: Leftover;
  readonly outcome: "removed" | "gone" | "stays" | "failed";
  readonly reason: string;
}

/**
 * The time limits for removing one orphan. A script gets longer than a docker command, because a
 * script may have to stop an etcd member or restart an engine.
 */
const DOCKER_MS = 60_000;
const SCRIPT_SEC = 300;
const KILL_SEC = 30;

/**
 * Removes orphans in sequence, in the order that `surveyOrphans` returned, and continues after a
 * failure. Removals are not parallel because an engine that removes two containers of one network
 * at once may miscount the network's endpoints (docs/reference/container-behaviour.md).
 */
export async function removeLeftovers(
  leftovers: readonly Leftover[],
  report: (removal: Removal) => void = () => {},
): Promise<Removal[]> {
  const removals: Removal[] = [];
  for (const leftover of leftovers) {
    const removal = leftover.stays
      ? { leftover, outcome: "stays" as const, reason: leftover.stays }
      : await remove(leftover);
    report(removal);
    removals.push(removal);
  }
  return removals;
}

async function remove(leftover: Leftover): Promise<Removal> {
  try {
    const hasExisted = await run(leftover);
    return { leftover, outcome: hasExisted ? "removed" : "gone", reason: "" };
  } catch (error) {
    return { leftover, outcome: "failed", reason: errorTail(error, 2) };
  }
}

/**
 * Removes one orphan. A Docker object is removed with the docker command. Any other object is
 * removed by the verb `down` of its script, as in a destroy, and the script checks the owner mark
 * again. Returns false if the Docker object was gone already.
 */
async function run({ kind, id, name, environment, on, labels = {} }: Leftover): Promise<boolean> {
  // Keep the anonymous volumes of a Compose service, because they may hold the user's data.
  if (kind === "container")
    return removeContainer(on.run, id, { withAnonymousVolumes: !(COMPOSE_PROJECT in labels) });
  const marked = ORPHAN_KINDS[kind];
  if (!marked) {
    const removal = on.run(["docker", kind, "rm", id], DOCKER_MS);
    return (await unlessGone(kind as ObjectKind, removal)) !== undefined;
  }
  const variables = assignments({
    NAME: name,
    FILE: name,
    OWNER: environmentOwnerMark(environment),
  });
  const bounded = ["timeout", "-k", String(KILL_SEC), String(SCRIPT_SEC)];
  const text = `${variables}\n${withVerbs(readScript(marked.script))}`;
  // The script of an etcd member is longer than the 128 KiB that Linux allows for an argument.
  await on.run([...bounded, "sh", "-s", "--", "down"], (SCRIPT_SEC + 2 * KILL_SEC) * 1_000, text);
  return true;
}
