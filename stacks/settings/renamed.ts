import { parseAssignments } from "../../components/internal/shell/scriptText.ts";
import { type Identity, ownerOf } from "../../components/internal/util/identity.ts";
import { quoteIfNeeded } from "../../components/internal/util/quote.ts";
import type { ExistingResource } from "./lastOutputs.ts";

/**
 * Returns the owner mark (`project/stack`) with which dockernet's shell scripts tagged the
 * environment's objects, read from the scripts' stdin in the Pulumi state. Renaming the stack does
 * not change the recorded mark.
 */
export const recordedOwner = (state: readonly ExistingResource[]): string | undefined =>
  state
    .map(({ outputs }) => parseAssignments(String(outputs?.stdin)).OWNER)
    .find((owner) => owner?.includes("/"));

/**
 * Returns an error and a fix if the stack has been renamed, or undefined otherwise. Object names
 * and owner marks are derived from the stack's name, so an update after a rename would replace
 * every object.
 */
export function renameProblem(
  identity: Identity,
  state: readonly ExistingResource[],
): { readonly what: string; readonly fix: string } | undefined {
  const owner = recordedOwner(state);
  if (owner === undefined || owner === ownerOf(identity)) return undefined;
  return {
    what:
      `environment ${ownerOf(identity)}: the stack was renamed, but its objects still belong to ${owner}, ` +
      "so an update would replace all objects and lose their data",
    fix: `undo the rename: npx pulumi stack rename ${quoteIfNeeded(owner.replace(/.*\//, ""))} --stack ${identity.stack}`,
  };
}
