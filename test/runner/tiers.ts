/**
 * The folders in test/gate and test/full whose test files share one environment. All files in
 * folders of the same name run in one process.
 */
export const SHARED_ENVIRONMENT_FOLDERS = [
  "single-host",
  "overlay",
  "all-labs",
  "swarm",
  "own-hosts",
];

/**
 * The test file patterns of each stage, across all tiers. A stage can be run by name, as in
 * `npm test -- faults`.
 */
export const STAGE_FILE_PATTERNS: Readonly<Record<string, readonly string[]>> = {
  unit: ["test/unit/**/*.test.ts"],
  integration: ["test/gate/*.test.ts", "test/*/{integration,single-host}/*.test.ts"],
  e2e: ["test/*/{e2e,overlay,all-labs,swarm,own-hosts,bare-hosts}/*.test.ts"],
  released: ["test/*/released/*.test.ts"],
  fresh: ["test/*/fresh/*.test.ts"],
  faults: ["test/*/faults/*.test.ts"],
  interruptions: ["test/*/interruptions/*.test.ts"],
  vms: ["test/*/vms/*.test.ts"],
};

const QUICK = ["lint", "types", "unit"];

/**
 * The stages and files that `npm test` runs without an option (`usual`), and with `--gate`, `--all`
 * or `--release`. See CONTRIBUTING.md.
 */
export const TIERS = {
  usual: [...QUICK, "test/gate/labs.test.ts", "test/gate/overlay/overlay.test.ts"],
  gate: [...QUICK, "test/gate/**/*.test.ts"],
  all: [...QUICK, "test/{gate,full}/**/*.test.ts"],
  release: [...QUICK, "providers", "test/{gate,full,release}/**/*.test.ts"],
} as const;
