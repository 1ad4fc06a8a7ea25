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

/** The other folders, apart from `engine`. test/README.md describes their fixtures. */
const OWN_FIXTURE_FOLDERS = [
  "own-world",
  "practice-nodes",
  "bare-hosts",
  "own-project",
  "cloud-vms",
  "released",
  "fresh",
  "faults",
  "interruptions",
  "vms",
];

/**
 * The test file patterns of each stage. The name of a folder is a stage with that folder's files of
 * all tiers, as in `npm test -- swarm`.
 */
export const STAGE_FILE_PATTERNS: Readonly<Record<string, readonly string[]>> = {
  unit: ["test/unit/**/*.test.ts"],
  engine: ["test/gate/*.test.ts", "test/{full,release}/engine/*.test.ts"],
  ...Object.fromEntries(
    [...SHARED_ENVIRONMENT_FOLDERS, ...OWN_FIXTURE_FOLDERS].map((folder) => [
      folder,
      [`test/{gate,full,release}/${folder}/*.test.ts`],
    ]),
  ),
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
