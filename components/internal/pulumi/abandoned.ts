import { dirname, isAbsolute } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import pRetry from "p-retry";
import { forTerminal } from "../util/controlCharacters.ts";
import { projectFileAround } from "../util/projectFile.ts";
import { errorTail, run } from "../util/run.ts";
import { nameIn, typeIn, typesIn } from "../util/urn.ts";
import { labRecoverCommand, recoverCommand } from "./commandLines.ts";
import { logWarning } from "./log.ts";
import { connection, hasMetWrite, isStartedByCli, perRun, refusal } from "./sdk.ts";

// Pulumi only warns of a creation that an interrupted run has left pending. If the program no
// longer declares the resource, the update succeeds, and the object stays on its host for ever.

interface PendingOperation {
  readonly type: string;
  readonly resource: { readonly urn: string; readonly inputs?: { readonly create?: unknown } };
}

const EXPORT_MS = 60_000;
const EXPORT_ATTEMPTS = 3;

export const keyOf = (type: string, name: string): string => `${type}::${name}`;

/**
 * Fails an update at its end, if the program has not declared a resource whose creation is pending.
 * Each of dockernet's resources must have or inherit the returned transformation, which notes the
 * declaration. A stack transformation would miss the children of a component that exists already.
 */
export const watchDeclarations = perRun((): pulumi.ResourceTransformation => {
  const declared = new Set<string>();
  // An inline program or a provider outlives the run, and may not share the CLI's backend.
  if (connection() && isStartedByCli()) void refuseAbandonedCreations(declared);
  return ({ type, name }) => {
    declared.add(keyOf(type, name));
    return undefined;
  };
});

async function refuseAbandonedCreations(declared: ReadonlySet<string>): Promise<void> {
  // The operations may include those of this run, whose resources are all declared.
  const operations = await readPendingOperations();
  if (operations.length === 0) return;
  process.once("beforeExit", () => {
    const names = abandonedCreations(operations, declared);
    if (names.length === 0 || pulumi.log.hasErrors()) return;
    if (!pulumi.runtime.isDryRun()) throw refusal(refusalFor(names));
    void logWarning(warningFor(names));
  });
}

/** Returns the names of dockernet's pending creations whose {@link keyOf} is not in `declared`. */
export function abandonedCreations(
  operations: readonly PendingOperation[],
  declared: ReadonlySet<string>,
): string[] {
  const isOurs = ({ urn, inputs }: PendingOperation["resource"]): boolean =>
    typesIn(urn).some((type) => type.startsWith("dockernet:")) ||
    / sh -s -- up\b/.test(String(inputs?.create));
  const urns = operations
    .filter(({ type, resource }) => type === "creating" && isOurs(resource))
    .map(({ resource }) => resource.urn)
    // A component creates no object itself, so a pending component leaves nothing behind.
    .filter((urn) => !typeIn(urn).startsWith("dockernet:"))
    .filter((urn) => !declared.has(keyOf(typeIn(urn), nameIn(urn))));
  return [...new Set(urns.map(nameIn))];
}

/** A preview takes no lock, so the creations may be those of a colleague's running update. */
const warningFor = (names: readonly string[]): string =>
  forTerminal(
    `an update may be running: the creation of ${names.join(", ")} is pending, and this program ` +
      "does not declare it. Preview again after that update. If no update is running, the next up names the fix",
  );

const refusalFor = (names: readonly string[]): string =>
  forTerminal(
    `an interrupted run may have created ${names.join(", ")}, which the program no longer declares. ` +
      `So that nothing stays behind, first run: ${labRecoverCommand() || recoverCommand()}`,
  );

/**
 * No call of the SDK returns pending operations. If the CLI cannot be asked either, the run goes on,
 * because Pulumi itself warns of a pending creation.
 */
async function readPendingOperations(): Promise<readonly PendingOperation[]> {
  const stack = `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
  const args = ["stack", "export", "--stack", stack, "--non-interactive"];
  const env = { PULUMI_SKIP_UPDATE_CHECK: "true" };
  const options = { input: "", timeoutMs: EXPORT_MS, cwd: projectFolder(), env };
  try {
    const exported = await pRetry(() => run("pulumi", args, options), {
      shouldRetry: ({ error }) => hasMetWrite(error),
      retries: EXPORT_ATTEMPTS - 1,
      minTimeout: 100,
      factor: 1,
    });
    return JSON.parse(exported).deployment?.pending_operations ?? [];
  } catch (error) {
    const reason = errorTail(error as Error, 1);
    await logWarning(
      `cannot look for objects of an interrupted run: pulumi stack export: ${reason}`,
    );
    return [];
  }
}

/**
 * With `main` in Pulumi.yaml the program runs in another folder, where `file://.` is another backend.
 * An older language host does not name the project's folder, and the SDK then returns a placeholder.
 */
function projectFolder(): string | undefined {
  const root = pulumi.getRootDirectory();
  if (isAbsolute(root)) return root;
  const file = projectFileAround(process.cwd());
  return file && dirname(file);
}
