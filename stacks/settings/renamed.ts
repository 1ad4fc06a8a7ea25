import { assignedIn } from "../../components/host-script/scriptText.ts";
import { type Identity, ownerOf } from "../../components/lib/util/identity.ts";
import { word } from "../../components/lib/util/quote.ts";
import type { ExistingResource } from "./lastOutputs.ts";

/**
 * The owner mark of what a state has made, `project/stack`, which a rename of the stack does not
 * change.
 */
export const recordedOwner = (state: readonly ExistingResource[]): string | undefined =>
  state
    .map(({ outputs }) => assignedIn(String(outputs?.stdin)).OWNER)
    .find((owner) => owner?.includes("/"));

/** Names and owner marks are derived from the stack's name. Undefined unless that has changed. */
export function renameProblem(
  identity: Identity,
  state: readonly ExistingResource[],
): { readonly what: string; readonly fix: string } | undefined {
  const owner = recordedOwner(state);
  if (owner === undefined || owner === ownerOf(identity)) return undefined;
  return {
    what:
      `environment ${ownerOf(identity)}: the stack was renamed, and what it has made belongs to ${owner}, ` +
      "so an update would replace everything, data too",
    fix: `undo the rename: npx pulumi stack rename ${word(owner.replace(/.*\//, ""))} --stack ${identity.stack}`,
  };
}
