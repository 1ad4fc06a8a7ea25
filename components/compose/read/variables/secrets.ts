import { readFileSync } from "node:fs";
import { CREDENTIAL_NAME, partsToMask } from "../../../internal/util/credentials.ts";
import type { ComposeModel } from "../../model/types.ts";
import type { ComposeCall } from "../command.ts";
import type { ServiceFiles } from "../serviceFiles.ts";
import { lookUpVariables } from "./lookUp.ts";
import { hasMark } from "./marks.ts";

/**
 * Returns the texts that are secret in every key of every service. A server often has its password
 * only in `command`, and its clients have that password in `environment`.
 */
export function secretsOfProject(
  call: ComposeCall,
  composeFiles: readonly string[],
  { services }: ComposeModel,
  files: readonly ServiceFiles[],
): string[] {
  const variables = [
    ...Object.values(services).flatMap(({ environment = {} }) => Object.entries(environment)),
    ...Object.entries(lookUpVariables(call, credentialVariablesIn(composeFiles, call))),
  ];
  const contents = files.flatMap(({ written, mounted }) => [...written, ...mounted]);
  const parts = [
    ...variables.flatMap(([name, value]) => partsToMask(name, value ?? "")),
    ...contents.flatMap(({ target, content = "" }) => partsToMask(target, content)),
  ];
  // A value such as that of DB_HOST is the name of a service, which every preview shows.
  return [...new Set(parts)].filter((part) => !Object.hasOwn(services, part));
}

/** Returns the variables such as `${DB_PASSWORD}`, apart from those that are Pulumi secrets. */
function credentialVariablesIn(files: readonly string[], { variables }: ComposeCall): string[] {
  const uses = files.flatMap((file) => [...readFileSync(file, "utf8").matchAll(/\$\{?(\w+)/g)]);
  return uses
    .map(([, name = ""]) => name)
    .filter((name) => CREDENTIAL_NAME.test(name) && name !== "PWD" && !hasMark(variables?.[name]));
}
