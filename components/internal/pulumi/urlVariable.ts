import * as pulumi from "@pulumi/pulumi";
import { mayHaveLogin, urlProblem } from "../util/archives.ts";
import { checked, isPlain } from "./checked.ts";

/**
 * Returns the script variable URL for archives.sh, or no variables if `url` is undefined. A URL
 * that may contain a password is marked as secret, even if the program passed it as plain text.
 */
export function urlVariable(
  component: pulumi.Resource,
  program: string,
  url: pulumi.Input<string> | undefined,
): Record<string, pulumi.Output<string>> {
  if (url === undefined) return {};
  const valid = checked(component, url, (known) => urlProblem(program, known, !isPlain(url)));
  return {
    URL: valid.apply((known) =>
      mayHaveLogin(known) ? pulumi.secret(known) : pulumi.output(known),
    ),
  };
}
