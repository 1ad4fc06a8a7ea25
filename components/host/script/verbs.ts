import { readScriptWithoutComments } from "../../internal/shell/scriptText.ts";

const VERBS = readScriptWithoutComments(new URL("verbs.sh", import.meta.url));

/** Appends the verb dispatcher (verbs.sh) to a script that defines `check`, `up` and `down`. */
export const withVerbs = (script: string): string => `${script}\n${VERBS}`;
