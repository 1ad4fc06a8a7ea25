import { loadProgram } from "./toolchain/loadProgram.js";

// What Pulumi loads.
const { default: program } = await loadProgram(() => import("./index.ts"));

export default program;
