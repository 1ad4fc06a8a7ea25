import { launch } from "../toolchain/launch.js";

// What the command lab runs.
await launch(() => import("./lab.ts"));
