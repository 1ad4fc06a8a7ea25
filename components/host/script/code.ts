import { connection } from "../../internal/pulumi/sdk.ts";
import { packed } from "../../internal/shell/packed.ts";
import {
  assignments,
  LOCAL_PREAMBLE,
  WITHOUT_DOCKER_DEFAULTS,
} from "../../internal/shell/scriptText.ts";
import { withoutEndComments, withoutUnusedFunctions } from "../../internal/shell/trimmed.ts";
import { PROBE_MARK } from "../../internal/state/scriptRun.ts";
import { cached } from "../../internal/util/objects.ts";
import type { HostScriptArgs } from "./args.ts";
import { isOwnScript } from "./source.ts";
import { withVerbs } from "./verbs.ts";

const packedCodes = new Map<string, string>();

/** Returns the part of a step's standard input that follows the variables. */
export function codeOf({ host, helpers }: HostScriptArgs, script: URL, source: string): string {
  const head = helpers ? `${assignments(helpers)}\n` : "";
  const code = withVerbs(source);
  if (host?.kind !== "ssh") return `${head}${LOCAL_PREAMBLE}${code}`;
  // Mocks have no state, and know a script by its text.
  if (!isOwnScript(script) || !connection()) return `${head}${code}`;
  return cached(packedCodes, `${head}${source}`, () => {
    const needed = withoutUnusedFunctions(withoutEndComments(code));
    // The mark tells later runs that the script has the verb `holds`.
    return `# ${PROBE_MARK}\n${packed(`${head}${WITHOUT_DOCKER_DEFAULTS}${needed}`, "host")}`;
  });
}
