import * as pulumi from "@pulumi/pulumi";

/**
 * Returns an error that names an invalid argument by its path, such as `members[0].host.kind`. The
 * error is not an InputPropertyError, because for that class Pulumi prints the argument's value,
 * even if the value is secret.
 */
export const argumentProblem = (path: string, reason: string): pulumi.RunError =>
  new pulumi.RunError(`argument ${path}: ${reason}`);
