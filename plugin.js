import { loadProgram } from "./toolchain/loadProgram.js";

// Pulumi loads this file when a program in any language adds this folder, or the repository's git
// URL, as a Pulumi package (see PulumiPlugin.yaml). Pulumi uses require(), which does not allow a
// top-level await, so the import is not awaited.
loadProgram(() => import("./components/provider/main.ts"));
