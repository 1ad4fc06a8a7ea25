// What lab/ and stacks/ use of this folder. Nothing here may load Pulumi.
export type * from "./HostImage.ts";
export * from "./packagedImage.ts";
export * from "./service/builtImage.ts";
export * from "./service/contentHash.ts";
