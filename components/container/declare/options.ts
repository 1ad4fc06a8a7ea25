import type * as pulumi from "@pulumi/pulumi";
import { replacedWithVm } from "../../host/engine/vmTrigger.ts";
import { childOptions } from "../../internal/pulumi/childOptions.ts";

/**
 * Container properties that no engine can change in place. The official Docker provider would
 * report an update of these properties at every `up` and change nothing, so `replaceOnChanges`
 * replaces the container instead.
 */
const NEVER_IN_PLACE = ["healthcheck", "init", "tmpfs"];
/**
 * Resource limits whose change replaces the container. The engine ignores an in-place update that
 * removes a limit. A new memory limit also needs a new swap limit, which the engine chooses only
 * for a new container.
 */
const LIMITS = ["memory", "cpuSet", "cpuShares"];
/**
 * The pseudo-property under which Pulumi reports errors from a resource's creation. Listing this
 * key in `replaceOnChanges` replaces a container that failed to start. Otherwise the official
 * provider keeps the failed container, and the next `up` treats the container as running.
 */
const FAILED = "#initerror";

/**
 * Returns the resource options for a component's `docker.Container`. `given` are the options that
 * the component was created with.
 */
export const containerOptions = (
  component: pulumi.ComponentResource,
  given?: pulumi.ComponentResourceOptions,
): pulumi.CustomResourceOptions =>
  replacedWithVm(
    component,
    childOptions(given, {
      parent: component,
      // Delete the old container first, because it holds the container name and the host ports, even
      // if it failed to start.
      deleteBeforeReplace: true,
      replaceOnChanges: [...NEVER_IN_PLACE, ...LIMITS, FAILED],
    }),
  );
