import { loadProgram } from "./toolchain/loadProgram.js";

// Pulumi loads this file as the entry point of the program.
const { default: program } = await loadProgram(() => import("./index.ts"));

export default program;
