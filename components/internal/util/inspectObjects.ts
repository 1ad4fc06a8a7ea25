import type { CommandFailure } from "./run.ts";

export type ObjectKind = "container" | "image" | "network" | "service" | "task" | "volume";

const ABSENT =
  /no such (container|image|network|object|service|task|volume)\b|(network|service|task|volume) \S+ not found/i;

/** True for a line in which Docker says that an object does not exist. */
export const reportsAbsence = (line: string): boolean => ABSENT.test(line);

/**
 * Runs `docker inspect` on the named objects and returns the JSON array, without the objects that
 * do not exist. Throws unless the engine either describes each object or reports it as missing.
 * Docker also matches a name against the start of object ids, so callers should check the names in
 * the result.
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
    const missingCount = stderr.split("\n").filter(reportsAbsence).length;
    const isPartialResult = missingCount > 0 && stdout.trim().endsWith("]");
    if (isPartialResult && JSON.parse(stdout).length + missingCount === names.length) return stdout;
    throw error;
  });
}
