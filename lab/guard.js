import { launch } from "../toolchain/launch.js";

// The `pulumi` wrapper runs this file to perform safety checks before it starts the Pulumi CLI.
await launch(() => import("./beforePulumi.ts"));
