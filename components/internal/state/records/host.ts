import { added, list, number, text } from "../fields.ts";
import { defineRecord, type ValuesOf } from "../record.ts";
import { scriptRunOf } from "../scriptRun.ts";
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
    nodes: added(list("NODES", " "), []),
    leavers: added(list("LEAVERS", " "), []),
    attempt: added(number("ATTEMPT"), 0),
  },
  convert: (claim, step) => ({ ...claim, doubt: parseOpenResult(scriptRunOf(step).output)?.doubt }),
});
export type GuardRecord = ValuesOf<typeof GuardRecord>;

/** Returns undefined unless guard.sh has printed that it has left the ports open. */
export function parseOpenResult(
  printed = "",
): { readonly attempt: number; readonly doubt: string } | undefined {
  const [, attempt, doubt] = /^open (\d+) (.+)/.exec(printed) ?? [];
  return doubt === undefined ? undefined : { attempt: Number(attempt), doubt };
}
