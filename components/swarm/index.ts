// What lab/ and stacks/ use of this folder. Nothing here may load Pulumi.
export * from "./cluster/settings.ts";
