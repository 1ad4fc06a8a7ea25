import type * as pulumi from "@pulumi/pulumi";

// A command that runs only in the updates that need the command. Its `create` ends in a counter
// that grows with each run, so Pulumi sees a change even if the same work has been done before.

/** Returns how often a command in the Pulumi state has run. */
export const runCountOf = (last: { readonly create?: string | undefined } | undefined): number =>
  Number(last?.create?.split(" ").at(-1) ?? 0);

/** The options with which a command without inputs stays as the Pulumi state has it. */
export const IDLE = {
  ignoreChanges: ["interpreter", "environment", "create", "stdin", "logging"],
} satisfies pulumi.CustomResourceOptions;
