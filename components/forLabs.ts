// What the labs take beyond the package's API. Unlike the subjects' entry files, this
// file loads Pulumi.
export { askHost } from "./host/access/ask.ts";
export { refuseRejectedHost } from "./host/access/firstLogin.ts";
export { declareMove } from "./host/data/ledger.ts";
export { onMachine, placeOfHost } from "./host/data/places.ts";
export { EngineIdentity } from "./host/EngineIdentity.ts";
export { Engine } from "./host/engine/engine.ts";
export { HostImage } from "./image/HostImage.ts";
export { watchDeclarations } from "./internal/pulumi/abandoned.ts";
export { markProgramAsLab } from "./internal/pulumi/commandLines.ts";
export { gated } from "./internal/pulumi/gated.ts";
export { labelList } from "./internal/pulumi/labels.ts";
export { logInfo, logWarning } from "./internal/pulumi/log.ts";
export { probesOn } from "./internal/pulumi/probing.ts";
export { connection, unknown, valueIfKnown } from "./internal/pulumi/sdk.ts";
export { recordedState } from "./internal/state/fromSdk.ts";
export { AddressReservation } from "./network/AddressReservation.ts";
export { PracticeVm } from "./practice/PracticeVm.ts";
export { VmDisk } from "./practice/VmDisk.ts";
