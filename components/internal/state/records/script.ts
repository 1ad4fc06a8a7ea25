import { added, list, text } from "../fields.ts";
import { defineRecord } from "../record.ts";

// The records that the script of any component, or of a user, may have.

/** The id of a `HostScript`, which changes with the names of the project and the stack. */
export const StepIdRecord = defineRecord({ fields: { stepId: text("STEP") } });

/** The `identity` or address of the manager of a cluster's object. The triggers may name a former manager. */
export const ManagerRecord = defineRecord({ fields: { identity: text("dockernet_manager") } });

/** The mark that a script gives its object: `PROJECT/STACK`, unless the program has chosen a mark. */
export const OWNER = text("OWNER");
export const OwnerRecord = defineRecord({ fields: { owner: OWNER } });

/** The owner mark that an object may still have after `pulumi stack rename`, or empty. */
export const FORMER_OWNER = added(text("FORMER_OWNER"), "");

/** The former owner stays among the variables, or the next update would run the script again. */
export function formerOwnerOf(
  owner: string,
  recorded: { readonly owner: string; readonly formerOwner: string } | undefined,
): string {
  if (!recorded) return "";
  return recorded.owner === owner ? recorded.formerOwner : recorded.owner;
}

/** The state has all variables in one text, and so cannot show which variables are secret. */
export const SecretsRecord = defineRecord({ fields: { names: list("dockernet_secrets", " ") } });

/** The texts that mask.sh masks in the messages of a script. */
export const MaskedRecord = defineRecord({ fields: { texts: list("dockernet_masked", "\n") } });

/** receipt.sh describes these variables. */
export const ReceiptRecord = defineRecord({
  fields: {
    object: text("dockernet_object"),
    run: text("dockernet_run"),
    owner: added(text("dockernet_owner"), undefined),
  },
});
