import { blocksOfReadme } from "../../support/guides.ts";
import { ORIGIN } from "./machine.ts";

/** Answers the questions that Pulumi would ask a reader at a terminal. */
const CONFIRM = "export PULUMI_SKIP_CONFIRMATIONS=true";

/** Returns one script with the README's commands for the environment `practice`, in their order. */
export function quickStartScript(): string {
  const blocks = ["Quick start", "The course"].flatMap(blocksOfReadme);
  const script = ["set -e", "exec 2>&1", CONFIRM, ...blocks].join("\n");
  return script.replace("https://HOST/OWNER/dockernet.git", ORIGIN);
}
