import { LAB_NAMES } from "../../stacks/labs/index.ts";

/**
 * The labs that can be built together in one environment. `swarm` and `etcd` are left out because
 * they conflict with `overlay`, and `app` because it needs a Compose file.
 */
export const COMPATIBLE_LABS = LAB_NAMES.filter((name) => !["swarm", "etcd", "app"].includes(name));
