import { added, list, text } from "../fields.ts";
import { defineRecord, type ValuesOf } from "../record.ts";
import { OWNER } from "./script.ts";

export const DockerEngineRecord = defineRecord({
  component: "DockerEngine",
  fields: { owner: OWNER, formerOwner: added(text("FORMER_OWNER"), "") },
});

/** A stack's claim on the port guard of a host. guard.sh describes the variables. */
export const GuardRecord = defineRecord({
  component: "PortGuard",
  fields: {
    claimName: text("NAME"),
    owner: OWNER,
    addresses: list("ADDRESSES", " "),
    admitted: list("ADMITTED", "\n"),
  },
});
export type GuardRecord = ValuesOf<typeof GuardRecord>;
