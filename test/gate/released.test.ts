import { RELEASES } from "../support/released/releases.ts";
import { describeStoredState, isInGate } from "../support/released/storedState.ts";

for (const release of RELEASES.filter(isInGate)) describeStoredState(release);
