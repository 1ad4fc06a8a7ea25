import { launch } from "../toolchain/launch.js";

// Entry point of the `lab` command.
await launch(() => import("./lab.ts"));
