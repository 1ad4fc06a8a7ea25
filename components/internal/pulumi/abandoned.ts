import * as pulumi from "@pulumi/pulumi";
import { forTerminal } from "../util/controlCharacters.ts";
import { errorTail } from "../util/run.ts";
import { nameIn, typeIn, typesIn } from "../util/urn.ts";
import { labRecoverCommand, recoverCommand } from "./commandLines.ts";
import { exportedDeployment, type PendingOperation } from "./exported.ts";
import { logWarning } from "./log.ts";
import { connection, isStartedByCli, perRun, refusal } from "./sdk.ts";

// Pulumi only warns of a creation that an interrupted run has left pending. If the program no
// longer declares the resource, the update succeeds, and the object stays on its host for ever.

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

/** If the CLI cannot be asked, the run goes on, because Pulumi itself warns of a pending creation. */
async function readPendingOperations(): Promise<readonly PendingOperation[]> {
  const deployment = await exportedDeployment();
  if (!(deployment instanceof Error)) return deployment.pending_operations ?? [];
  const reason = errorTail(deployment, 1);
  await logWarning(`cannot look for objects of an interrupted run: pulumi stack export: ${reason}`);
  return [];
}
