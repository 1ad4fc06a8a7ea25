import {
  type Identity,
  OwnerRecord,
  ownerOf,
  quoteIfNeeded,
  type StoredResource,
} from "../../components/internal/index.ts";

/**
 * Returns the owner mark (`project/stack`) with which dockernet's shell scripts tagged the
 * environment's objects, which renaming the stack does not change.
 */
export const recordedOwner = (state: readonly StoredResource[]): string | undefined =>
  OwnerRecord.readAll(state).find(({ owner }) => owner.includes("/"))?.owner;

/**
 * Returns an error and a fix if the stack has been renamed, or undefined otherwise. Object names
 * and owner marks are derived from the stack's name, so an update after a rename would replace
 * every object.
 */
export function renameProblem(
  identity: Identity,
  state: readonly StoredResource[],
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
