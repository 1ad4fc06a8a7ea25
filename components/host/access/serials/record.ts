import type * as pulumi from "@pulumi/pulumi";
import { possibleUrns } from "../../../internal/pulumi/sdk.ts";
import { recordedState } from "../../../internal/state/fromSdk.ts";
import {
  type Issue,
  type LeftToken,
  remoteEngineRecordsIn,
  SerialRecord,
  TokenRecord,
  VmRecord,
} from "../../../internal/state/records/vm.ts";
import {
  LOCAL_COMMAND,
  REMOTE_COMMAND,
  type StoredResource,
} from "../../../internal/state/resource.ts";
import { childUrn, nameIn, typeIn } from "../../../internal/util/urn.ts";

/** What the state has about a VM or a disk of the program. */
export interface ResourceRecord {
  /** The resource's name in the program. */
  readonly name: string;
  /** False for a resource that this update creates, also after `refresh` has dropped it. */
  readonly isInState: boolean;
  /** True if the resource is older than its serial, so that records know the resource by its id. */
  readonly isAdopted: boolean;
  readonly issued: Issue | undefined;
  readonly serialUrn: string | undefined;
  readonly left: LeftToken | undefined;
  readonly tokenUrn: string | undefined;
}

export async function recordOf(
  resource: pulumi.CustomResource,
  id: string | undefined,
): Promise<ResourceRecord> {
  const [urns, state] = await Promise.all([possibleUrns(resource), recordedState()]);
  const childOf = (type: string, suffix: string): StoredResource | undefined =>
    state.find(({ urn }) =>
      urns.some((each) => urn === childUrn(each, type, nameIn(each) + suffix)),
    );
  const [ownUrn = ""] = urns;
  const serialStep = childOf(LOCAL_COMMAND, "-serial") ?? serialStepOfRenamed(ownUrn, id, state);
  const issued = SerialRecord.read(serialStep);
  const tokenStep =
    childOf(REMOTE_COMMAND, "-token") ??
    (issued && state.find((each) => TokenRecord.read(each)?.issuedToken === issued.token));
  const isInState = state.some(({ urn }) => urns.includes(urn));
  return {
    name: nameIn(ownUrn),
    isInState,
    isAdopted: !issued && !tokenStep && (isInState || (id !== undefined && (await isUsed(id)))),
    issued,
    serialUrn: serialStep?.urn,
    left: TokenRecord.read(tokenStep),
    tokenUrn: tokenStep?.urn,
  };
}

/** `pulumi state rename` leaves the names of a resource's children as they are. */
function serialStepOfRenamed(
  resourceUrn: string,
  id: string | undefined,
  state: readonly StoredResource[],
): StoredResource | undefined {
  const stepUrns = state.map(({ urn }) => childUrn(urn, LOCAL_COMMAND, `${nameIn(urn)}-serial`));
  const types = `${typeIn(resourceUrn)}$${LOCAL_COMMAND}::`;
  return state
    .filter((each) => id !== undefined && SerialRecord.read(each)?.id === id)
    .find(({ urn }) => urn.includes(types) && !stepUrns.includes(urn));
}

/** True if an earlier update has reached the machine with this serial. */
export async function isUsed(serial: string): Promise<boolean> {
  const state = await recordedState();
  const engines = remoteEngineRecordsIn(state);
  if (engines.some(({ vmSerial }) => vmSerial === serial)) return true;
  return VmRecord.readAll(state).some((vm) => vm.serial === serial);
}
