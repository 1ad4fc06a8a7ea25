// Needed by: Compose projects of 1.1.0. The rest of `ComposeProject` imports only this file.
export { oldCleanUpProblems } from "./cleanUp.ts";
export { pinnedPathsOf } from "./pinnedPaths.ts";
