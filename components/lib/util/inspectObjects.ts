import type { CommandFailure } from "./run.ts";

export type ObjectKind = "container" | "image" | "network" | "service" | "task" | "volume";

const ABSENT =
  /no such (container|image|network|object|service|task|volume)\b|(network|service|task|volume) \S+ not found/i;

/**
 * Returns what an engine says of objects, as a JSON array without those that are absent. Throws
 * unless the engine accounts for each: found, or named as missing. Docker also takes a name for the
 * start of an id.
 */
export async function inspectObjects(
  run: (command: readonly string[]) => Promise<string>,
  kind: ObjectKind,
  names: readonly string[],
): Promise<string> {
  if (names.length === 0) return "[]";
  const verb = kind === "task" ? ["inspect", "--type", kind] : [kind, "inspect"];
  return run(["docker", ...verb, "--", ...names]).catch((error: CommandFailure) => {
    const { stdout = "", stderr = "" } = error;
    const missing = stderr.split("\n").filter((line) => ABSENT.test(line)).length;
    if (
      missing > 0 &&
      stdout.trim().endsWith("]") &&
      JSON.parse(stdout).length + missing === names.length
    )
      return stdout;
    throw error;
  });
}
