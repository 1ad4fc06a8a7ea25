import * as pulumi from "@pulumi/pulumi";
import { mayHaveLogin, urlProblem } from "../util/archives.ts";
import { checked, isPlain } from "./checked.ts";

/**
 * The variable URL of archives.sh, if a component was given one. A URL that may have a password is
 * a secret, also if the program did not make it one.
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
