import { loadProgram } from "./toolchain/loadProgram.js";

// What Pulumi loads when this folder, or its git address, is a package of a program in any
// language: see PulumiPlugin.yaml. Pulumi requires this file, so it cannot wait for the import.
loadProgram(() => import("./components/provider/main.ts"));
