/** The Docker label that marks every container and network of a benchmark workload. */
export const BENCH_LABEL = "dockernet.bench";
/** The command that every benchmark container runs. */
export const COMMAND = ["sleep", "86400"] as const;
