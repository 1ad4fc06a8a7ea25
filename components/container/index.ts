// What lab/ and stacks/ use of this folder. Nothing here may load Pulumi.
export * from "./args/labDefaults.ts";
export * from "./args/mounts.ts";
export * from "./hit-counter/services.ts";
export * from "./volume/lostData.ts";
