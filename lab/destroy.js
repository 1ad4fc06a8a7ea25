import { launch } from "../toolchain/launch.js";

// The `pulumi` wrapper runs a destroy through this file. The arguments are the Pulumi CLI and its
// arguments.
await launch(() => import("./destroyAndReport.ts"));
