import * as pulumi from "@pulumi/pulumi";
import { type Identity, stackLabels } from "../util/identity.ts";

/** Project and stack of the running program. */
export const ownIdentity = (): Identity => ({
  project: pulumi.getProject(),
  stack: pulumi.getStack(),
});

/**
 * Labels that mark the owner of a script's objects: the given ones, else project and stack of the
 * program.
 */
export const ownLabels = (
  given: pulumi.Input<Record<string, pulumi.Input<string>>> = {},
): pulumi.Output<Record<string, string>> =>
  pulumi
    .output(given)
    .apply((labels) => (Object.keys(labels).length > 0 ? labels : stackLabels(ownIdentity())));
