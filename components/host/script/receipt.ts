import { createHash } from "node:crypto";
import {
  LOCAL_SHELL,
  runScript,
  type ScriptShell,
  textOf,
} from "../../internal/shell/hostShell.ts";
import { ReceiptRecord } from "../../internal/state/records/script.ts";
import type { StoredResource } from "../../internal/state/resource.ts";
import { scriptRunOf, textToRerun } from "../../internal/state/scriptRun.ts";
import { quote } from "../../internal/util/quote.ts";
import { onMachine } from "../machines/knock.ts";
import { machineOf } from "../machines/recorded.ts";

// The workstation's side of receipt.sh.

/** Returns a hash that is fit for a file name on a host. */
export const shortHash = (...parts: readonly unknown[]): string =>
  createHash("sha256").update(JSON.stringify(parts)).digest("hex").slice(0, 16);

interface Receipt {
  readonly object: readonly unknown[];
  readonly isOfCluster: boolean;
  readonly run: readonly unknown[];
  readonly owner: string;
}

export function receiptVariables({
  object,
  isOfCluster,
  run,
  owner,
}: Receipt): Record<string, string> {
  const name = `${isOfCluster ? "cluster-" : ""}${shortHash(...object)}`;
  return ReceiptRecord.format({ object: name, run: shortHash(...run), owner });
}

/**
 * Runs a verb with the text, the variables and the login that a state has for a script. A script of
 * the workstation runs in `programFolder`, as it does under Pulumi.
 */
export function runRecordedVerb(
  script: StoredResource,
  verb: "receipt" | "down",
  programFolder: string,
): Promise<string> {
  // A running step ends within its own time limit, and then releases the lock that the verb needs.
  const { timeoutSec } = scriptRunOf(script);
  const limits = timeoutSec ? { timeoutMs: (2 * timeoutSec + 60) * 1000 } : {};
  const text = `printf '%s\\n' ${quote(textToRerun(script))} | sh -s -- ${verb}`;
  const machine = machineOf(script);
  const runIn = (shell: ScriptShell, code: string) => runScript(shell, code, limits).then(textOf);
  if (machine) return onMachine(machine, (shell) => runIn(shell, text));
  return runIn(LOCAL_SHELL, `cd ${quote(programFolder)} && ${text}`);
}

/**
 * Waits until a script that Pulumi has not recorded has ended on its host. Returns what the script
 * would have printed, or undefined if the host has no receipt of a success.
 */
export async function unrecordedOutputOf(
  script: StoredResource,
  programFolder: string,
): Promise<string | undefined> {
  const [verdict, ...lines] = (await runRecordedVerb(script, "receipt", programFolder)).split("\n");
  if (verdict === "none") return undefined;
  if (verdict !== "finished") throw new Error(`unexpected answer ${JSON.stringify(verdict)}`);
  return String(Buffer.from(lines.join("").replaceAll(" ", ""), "hex")).trimEnd();
}
