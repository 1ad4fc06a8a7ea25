import { assignments, readScript, withVerbs } from "../../../components/host-script/scriptText.ts";
import { COMPOSE_PROJECT } from "../../../components/lib/util/dockerNames.ts";
import { errorTail } from "../../../components/lib/util/run.ts";
import { markOf } from "../../verify/declared/ours.ts";
import { KINDS, type SweptKind } from "./kinds.ts";
import type { Leftover } from "./survey.ts";

/**
 * What became of a leftover. `gone`: it was removed in the meantime. `stays` and `failed` have a
 * reason.
 */
export interface Removal {
  readonly leftover: Leftover;
  readonly outcome: "removed" | "gone" | "stays" | "failed";
  readonly reason: string;
}

/**
 * How long Docker may take for one object, and a script, which may have to stop a member or restart
 * an engine.
 */
const DOCKER_MS = 60_000;
const SCRIPT_SEC = 300;
const KILL_SEC = 30;

/**
 * Removes leftovers one after the other, in the order that {@link survey} gave them: an engine that
 * removes two containers of a network at once may lose count of its endpoints
 * (docs/internals/design.md). Goes on after a failure.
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
    await run(leftover);
    return { leftover, outcome: "removed", reason: "" };
  } catch (error) {
    const outcome = (await isGone(leftover)) ? "gone" : "failed";
    return { leftover, outcome, reason: outcome === "gone" ? "" : errorTail(error, 2) };
  }
}

/** Runs the verb `down` of a script, as HostScript does at a destroy; it checks the owner again. */
function run({ kind, id, name, environment, on, labels = {} }: Leftover): Promise<string> {
  const marked = KINDS[kind];
  if (!marked) {
    // The anonymous volumes of a user's service may have its data.
    const volumes = COMPOSE_PROJECT in labels ? [] : ["--volumes"];
    const options = kind === "container" ? ["--force", ...volumes] : [];
    return on.run(["docker", kind, "rm", ...options, id], DOCKER_MS);
  }
  const variables = assignments({ NAME: name, FILE: name, OWNER: markOf(environment) });
  const bounded = ["timeout", "-k", String(KILL_SEC), String(SCRIPT_SEC)];
  const text = `${variables}\n${withVerbs(readScript(marked.script))}`;
  return on.run([...bounded, "sh", "-c", text, "sh", "down"], (SCRIPT_SEC + 2 * KILL_SEC) * 1_000);
}

/** The commands that list the objects of an engine. */
const LISTS: Partial<Record<SweptKind, string[]>> = {
  container: ["docker", "ps", "--all", "--quiet", "--no-trunc"],
  network: ["docker", "network", "ls", "--quiet", "--no-trunc"],
  volume: ["docker", "volume", "ls", "--quiet"],
};

/** Whether the engine says that it has no such object; scripts already tolerate missing objects. */
async function isGone({ kind, id, on }: Leftover): Promise<boolean> {
  const list = LISTS[kind];
  const listed = list && (await on.runOrUndefined(list));
  return listed !== undefined && !listed.split("\n").includes(id);
}
