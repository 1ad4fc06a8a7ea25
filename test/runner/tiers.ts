/** The folders of test/gate and test/full whose files share one environment. Those of one name run in one process. */
export const SHARING = ["single-host", "overlay", "swarm", "own-hosts"];

/** The stages that are test files. Each is also a command: `npm test -- faults`. */
export const FILES_OF: Readonly<Record<string, readonly string[]>> = {
  unit: ["test/unit/*.test.ts"],
  integration: ["test/{gate,full/integration}/*.test.ts", "test/{gate,full}/single-host/*.test.ts"],
  e2e: ["test/{gate,full}/{e2e,overlay,swarm,own-hosts,bare-hosts}/*.test.ts"],
  released: ["test/full/released/*.test.ts"],
  fresh: ["test/full/fresh/*.test.ts"],
  faults: ["test/full/faults/*.test.ts"],
  vms: ["test/full/vms/*.test.ts"],
};

/** Stages that need no lab and fail within minutes. They run first, and a failure ends the run. */
export const QUICK = ["lint", "types", "unit"];

/** `npm test`: the labs of one host, and the overlay. */
export const USUAL = [...QUICK, "test/gate/labs.test.ts", "test/gate/overlay/overlay.test.ts"];

/** `npm test -- --gate`, which continuous integration runs: one environment of each kind, in 15 minutes on two cores. */
export const GATE = [...QUICK, "test/gate/**/*.test.ts"];

/** `npm test -- --all`. Not `vms`: without KVM its machines need all processors, and other tests would time out. */
export const FULL = [...QUICK, "providers", "integration", "e2e", "released", "fresh", "faults"];
