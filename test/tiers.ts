/** Stages that need no lab and fail within minutes. They run first, and a failure ends the run. */
export const QUICK = ["lint", "types", "unit"];

/** `npm test`: the labs of one host, and the overlay. */
export const USUAL = [...QUICK, "test/integration/labs.test.ts", "test/e2e/shared/overlay.test.ts"];

/** `npm test -- --gate`, which continuous integration runs: one environment of each kind, in 15 minutes on two cores. */
export const GATE = [
  ...QUICK,
  "test/integration/shared/{lessons,mutations}.test.ts",
  "test/e2e/shared/*.test.ts",
  "test/e2e/swarm.test.ts",
  "test/integration/labs.test.ts",
  "test/integration/package.test.ts",
  "test/integration/container.test.ts",
  "test/integration/online.test.ts",
];

/** In the title of a test or suite of those files: the gate leaves it to `npm test -- --all`. */
export const FULL_ONLY = "@full";
