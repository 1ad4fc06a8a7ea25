import type * as pulumi from "@pulumi/pulumi";
import { childOptions } from "../lib/childOptions.ts";

/**
 * Properties that no engine changes in place. The official docker provider reports an update of them at every `up` and
 * does nothing; with `replaceOnChanges` the container is replaced.
 */
const NEVER_IN_PLACE = ["healthcheck", "init", "tmpfs"];
/** A new memory limit needs a new swap limit, which the engine chooses only for a new container. */
const LIMITS = ["memory"];
/**
 * A container that failed its health check. The official provider keeps it, and Pulumi would take it as healthy at the next
 * `up`. This is the engine's key for errors of a creation.
 */
const FAILED = "#initerror";
/**
 * Properties that the engine fills in, also from its own settings (daemon.json). A refresh reads them back, and Pulumi would
 * replace the container to remove them.
 */
const ENGINE_DEFAULTS = ["logOpts", "memorySwap", "ulimits"];

/** Options for the container of a component that was created with the options `given`. */
export const containerOptions = (
  component: pulumi.ComponentResource,
  given?: pulumi.ComponentResourceOptions,
): pulumi.CustomResourceOptions =>
  childOptions(given, {
    parent: component,
    // Name and port are free only after the old container is deleted, even one that failed to start.
    deleteBeforeReplace: true,
    replaceOnChanges: [...NEVER_IN_PLACE, ...LIMITS, FAILED],
    ignoreChanges: ENGINE_DEFAULTS,
  });
