import { launch } from "../toolchain/launch.js";

// The `pulumi` wrapper runs this file to choose the backend for a command: the backend that the
// user is logged in to, or the state stored in this checkout.
await launch(() => import("./backendOfCommand.ts"));
