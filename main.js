import { loadProgram } from "./toolchain/loadProgram.js";
import { dropPromiseTraces } from "./toolchain/promiseTraces.js";

// Pulumi loads this file as the entry point of the program.
dropPromiseTraces();
const { default: program } = await loadProgram(() => import("./index.ts"));

export default program;
