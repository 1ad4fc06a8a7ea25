// Needed by: containers of the releases up to 1.0.0. The rest of `Container` imports only this file.
export { parseLineAsEarlierReleases } from "./envLine.ts";
export { heldMountsOf, removeHolder } from "./holder.ts";
export { warnIfLacksKill } from "./killCapability.ts";
export { isFromEarlierRelease, outdatedInputs } from "./unlabelledContainer.ts";
export { replacementProblem, unprotectedContainers, volumeLossProblem } from "./unprotected.ts";
