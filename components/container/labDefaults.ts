import type { ContainerArgs } from "./args.ts";

/**
 * The `Container` arguments that all lab containers share. Anonymous volumes are removed, because
 * labs keep their data in named volumes. A reconnect restarts the container, because the lessons
 * expect the interface name eth0. The health probe's timeout is short, because a probe may hang
 * until the container's network exists.
 */
export const LAB_CONTAINER_DEFAULTS = {
  removeVolumes: true,
  restartOnReconnect: true,
  probeTimeoutSec: 5,
} as const satisfies Partial<ContainerArgs>;
