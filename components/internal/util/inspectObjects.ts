import type { CommandFailure } from "./run.ts";

export type ObjectKind = "container" | "image" | "network" | "node" | "service" | "task" | "volume";

/**
 * True for a message in which Docker or Podman says that an object of the kind does not exist. The
 * kind matters, because a command on a container can fail with "network ID not found".
 */
export const reportsAbsence = (kind: ObjectKind, message: string): boolean =>
  new RegExp(
    `no such (${kind}|object)\\b|${kind} \\S+ not found|: ${kind} not (found|known)`,
    "i",
  ).test(message);

/**
 * Returns the output of a docker command on one object, or undefined if the object is gone. Throws
 * after any other failure.
 */
export const unlessGone = (
  kind: ObjectKind,
  output: Promise<string>,
): Promise<string | undefined> =>
  output.catch((error: CommandFailure) => {
    if (reportsAbsence(kind, error.stderr ?? "")) return undefined;
    throw error;
  });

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
    const missingCount = stderr.split("\n").filter((line) => reportsAbsence(kind, line)).length;
    const isPartialResult = missingCount > 0 && stdout.trim().endsWith("]");
    if (isPartialResult && JSON.parse(stdout).length + missingCount === names.length) return stdout;
    throw error;
  });
}
