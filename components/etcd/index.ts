// What lab/ and stacks/ use of this folder. Nothing here may load Pulumi.

export * from "./args/clients.ts";
export * from "./args/compaction.ts";
export * from "./args/flags.ts";
export * from "./args/settings.ts";
export * from "./certificates/certificateText.ts";
export * from "./certificates/clocks.ts";
export * from "./certificates/expiry.ts";
