// What lab/ and stacks/ use of this folder. Nothing here may load Pulumi.
export * from "./connect.ts";
export * from "./expectation.ts";
export * from "./pages.ts";
export * from "./question.ts";
export * from "./violations.ts";
