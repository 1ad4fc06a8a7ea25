import { launch } from "../toolchain/launch.js";

// What the command pulumi runs to choose between the user's login and this checkout's state.
await launch(() => import("./backendOfCommand.ts"));
