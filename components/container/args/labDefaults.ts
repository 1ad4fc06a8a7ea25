import type { ContainerArgs } from "./args.ts";

/**
 * The `Container` arguments that all lab containers share. Anonymous volumes are removed, because
 * labs keep their data in named volumes. Reconnecting a container to a network restarts the
 * container, so that its interface is named eth0 again, as the course's lessons expect. The health
 * probe's timeout is short, because a probe may hang until the container's network exists.
 */
export const LAB_CONTAINER_DEFAULTS = {
  removeVolumes: true,
  restartOnReconnect: true,
  probeTimeoutSec: 5,
} as const satisfies Partial<ContainerArgs>;
