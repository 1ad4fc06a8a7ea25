import type * as pulumi from "@pulumi/pulumi";
import { recordedOfType, recordedState } from "../../../internal/pulumi/recorded.ts";
import { possibleUrns } from "../../../internal/pulumi/sdk.ts";
import { childUrn, nameIn, typeIn } from "../../../internal/util/urn.ts";
import { REMOTE_COMMAND, type Recorded } from "../../machines/recorded.ts";
import { type Issue, issueIn, type LeftToken, leftTokenOf } from "../../machines/serials.ts";
import { serialIn } from "../../machines/vmVariables.ts";
import { recordedVariables } from "../lastRun.ts";

const LOCAL_COMMAND = "command:local:Command";
export const REMOTE_ENGINE = "dockernet:index:RemoteEngine";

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
  const childOf = (type: string, suffix: string): Recorded | undefined =>
    state.find(({ urn }) =>
      urns.some((each) => urn === childUrn(each, type, nameIn(each) + suffix)),
    );
  const [ownUrn = ""] = urns;
  const serialStep = childOf(LOCAL_COMMAND, "-serial") ?? serialStepOfRenamed(ownUrn, id, state);
  const issued = issueIn(serialStep?.outputs?.environment);
  const tokenStep =
    childOf(REMOTE_COMMAND, "-token") ??
    (issued && state.find((each) => leftTokenOf(each)?.issuedToken === issued.token));
  const isInState = state.some(({ urn }) => urns.includes(urn));
  return {
    name: nameIn(ownUrn),
    isInState,
    isAdopted: !issued && !tokenStep && (isInState || (id !== undefined && (await isUsed(id)))),
    issued,
    serialUrn: serialStep?.urn,
    left: tokenStep && leftTokenOf(tokenStep),
    tokenUrn: tokenStep?.urn,
  };
}

/** `pulumi state rename` leaves the names of a resource's children as they are. */
function serialStepOfRenamed(
  resourceUrn: string,
  id: string | undefined,
  state: readonly Recorded[],
): Recorded | undefined {
  const stepUrns = state.map(({ urn }) => childUrn(urn, LOCAL_COMMAND, `${nameIn(urn)}-serial`));
  const types = `${typeIn(resourceUrn)}$${LOCAL_COMMAND}::`;
  return state
    .filter(({ outputs }) => id !== undefined && issueIn(outputs?.environment)?.id === id)
    .find(({ urn }) => urn.includes(types) && !stepUrns.includes(urn));
}

/** The outputs of a `RemoteEngine`. */
export interface RecordedEngine {
  readonly vmSerial: string;
  /** 1.4.0 has this output instead of `vmSerial`. */
  readonly vmId: string;
  readonly vmTrigger: string;
}

export const serialOfEngine = ({ vmSerial, vmId }: Partial<RecordedEngine>): string | undefined =>
  vmSerial ?? vmId;

/** True if an earlier update has reached the machine with this serial. */
export async function isUsed(serial: string): Promise<boolean> {
  const scripts = await recordedVariables();
  const engines = await recordedOfType<RecordedEngine>(REMOTE_ENGINE);
  return [...scripts.map(serialIn), ...engines.map(serialOfEngine)].includes(serial);
}
