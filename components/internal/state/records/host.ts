import { list, text } from "../fields.ts";
import { defineRecord, type ValuesOf } from "../record.ts";
import { FORMER_OWNER, OWNER } from "./script.ts";

export const DockerEngineRecord = defineRecord({
  component: "DockerEngine",
  fields: { owner: OWNER, formerOwner: FORMER_OWNER },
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
