import type * as pulumi from "@pulumi/pulumi";
import { childOptions } from "../lib/pulumi/childOptions.ts";

/**
 * Properties that no engine changes in place. The official docker provider reports an update of
 * them at every `up` and does nothing; with `replaceOnChanges` the container is replaced.
 */
const NEVER_IN_PLACE = ["healthcheck", "init", "tmpfs"];
/**
 * The engine ignores an update that removes one of these limits. A new memory limit also needs a
 * new swap limit, which the engine chooses only for a new container.
 */
const LIMITS = ["memory", "cpuSet", "cpuShares"];
/**
 * A container that failed to start. The official provider keeps it, and Pulumi would take it as
 * running at the next `up`. This is the engine's key for errors of a creation.
 */
const FAILED = "#initerror";

/** Options for the container of a component that was created with the options `given`. */
export const containerOptions = (
  component: pulumi.ComponentResource,
  given?: pulumi.ComponentResourceOptions,
): pulumi.CustomResourceOptions =>
  childOptions(given, {
    parent: component,
    // Name and port are free only after the old container is deleted, even one that failed to
    // start.
    deleteBeforeReplace: true,
    replaceOnChanges: [...NEVER_IN_PLACE, ...LIMITS, FAILED],
  });
