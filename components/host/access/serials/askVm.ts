import * as pulumi from "@pulumi/pulumi";
import { readFacts } from "../../../internal/shell/facts.ts";
import { assignments, readScript } from "../../../internal/shell/scriptText.ts";
import type { Session } from "../../../internal/ssh/session.ts";
import type { SshHost } from "../../machines/host.ts";
import { askIn } from "../askIn.ts";
import type { Answer } from "./rules.ts";

const LOOK = readScript(new URL("look.sh", import.meta.url));
const HAS_TOKEN: Readonly<Record<string, boolean>> = { present: true, absent: false };

/** Returns undefined if the VM does not answer. */
export async function askVm(
  { sudo }: SshHost,
  session: Session,
  token = "",
): Promise<Answer | undefined> {
  const printed = await askIn(session.shell(sudo), `${assignments({ TOKEN: token })}\n${LOOK}`);
  if (!(printed instanceof Error)) return parseAnswer(printed);
  // This question waits for no `dependsOn`, which may still open the way to the VM.
  if (!pulumi.runtime.isDryRun()) session.forgetFailure();
  return undefined;
}

/** Parses the output of look.sh. */
export function parseAnswer(printed: string): Answer {
  const facts = readFacts(printed);
  return {
    hasToken: HAS_TOKEN[facts.get("token") ?? ""],
    isBlank: facts.get("blank") !== undefined,
    canTakeToken: facts.get("writable") !== undefined,
  };
}
