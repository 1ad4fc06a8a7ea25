import { launch } from "../toolchain/launch.js";

// What the command pulumi runs before the CLI.
await launch(() => import("./beforePulumi.ts"));
