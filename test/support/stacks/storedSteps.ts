import { assignments } from "../../../components/internal/shell/scriptText.ts";
import {
  REMOTE_COMMAND,
  type StoredResource,
} from "../../../components/internal/state/resource.ts";

/** Returns a script of a component such as `EtcdMember`, as a Pulumi state has the script. */
export const storedStep = (
  component: string,
  name: string,
  variables: Readonly<Record<string, string>>,
  stdout = "",
): StoredResource => ({
  urn: `urn:pulumi:s::p::dockernet:index:${component}$${REMOTE_COMMAND}::${name}@host`,
  type: REMOTE_COMMAND,
  outputs: { stdin: `${assignments(variables)}\nup() { :; }\n`, stdout },
});
