import * as pulumi from "@pulumi/pulumi";
import { type Identity, ownerOf, stackLabels } from "../util/identity.ts";

/** Returns the project and stack of the running Pulumi program. */
export const ownIdentity = (): Identity => ({
  project: pulumi.getProject(),
  stack: pulumi.getStack(),
});

/** Returns the owner mark of the running program, `PROJECT/STACK`. */
export const stackOwner = (): string => ownerOf(ownIdentity());

/**
 * Returns the labels that mark the owner of a script's objects. These are the given labels or, if
 * none are given, the project and stack of the running program.
 */
export const ownLabels = (
  given: pulumi.Input<Record<string, pulumi.Input<string>>> = {},
): pulumi.Output<Record<string, string>> =>
  pulumi
    .output(given)
    .apply((labels) => (Object.keys(labels).length > 0 ? labels : stackLabels(ownIdentity())));
