import { LAB_NAMES } from "../../stacks/labs/index.ts";

/**
 * The labs that one environment can have together: all but `swarm` and `etcd`, which exclude
 * `overlay`, and `app`, which needs a file.
 */
export const TOGETHER = LAB_NAMES.filter((name) => !["swarm", "etcd", "app"].includes(name));
