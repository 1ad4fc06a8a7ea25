import { readScriptWithoutComments, withoutComments } from "../../internal/shell/scriptText.ts";

const VERBS = readScriptWithoutComments(new URL("verbs.sh", import.meta.url));

/**
 * Appends the verb dispatcher (verbs.sh) to a script that defines `check`, `up` and `down`.
 * Comments and empty lines are stripped to keep the Pulumi state small: each command resource
 * stores the text twice, and Pulumi writes the state at every step of an update.
 */
export const withVerbs = (script: string): string => withoutComments(`${script}\n${VERBS}`);
