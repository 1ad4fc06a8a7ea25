import type { ContainerArgs } from "./args.ts";

/**
 * Arguments for the containers of labs. They keep their data in named volumes, lessons call their
 * interface eth0, and a probe may hang until its network exists.
 */
export const IN_A_LAB = {
  removeVolumes: true,
  restartOnReconnect: true,
  probeTimeoutSec: 5,
} as const satisfies Partial<ContainerArgs>;
