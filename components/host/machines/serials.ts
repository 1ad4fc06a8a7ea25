import { typeIn } from "../../internal/util/urn.ts";
import { REMOTE_COMMAND, type Recorded, variablesOf } from "./recorded.ts";
import { serialIn } from "./vmVariables.ts";

// Reads from a Pulumi state what the steps of host/access/serials/ have recorded about a VM.

/** The serial and the token that a stack has issued to one machine or disk. */
export interface Issue {
  /** The cloud's id. */
  readonly id: string;
  /** What scripts, engines and records store. For an adopted resource, the serial is the id. */
  readonly serial: string;
  readonly token: string;
}

/** An issue whose token is on the machine. */
export interface LeftToken extends Issue {
  /** The token that the step `NAME-serial` had when this token was last confirmed. */
  readonly issuedToken: string;
  /** The token of the machine's predecessor, or empty. */
  readonly formerToken: string;
}

/** Returns the issue in the outputs of a step `NAME-serial`, and undefined for other outputs. */
export function issueIn(environment: unknown): Issue | undefined {
  const variables = (environment ?? {}) as Readonly<Record<string, string | undefined>>;
  const { DOCKERNET_ID: id, DOCKERNET_SERIAL: serial, DOCKERNET_TOKEN: token } = variables;
  return id && serial && token ? { id, serial, token } : undefined;
}

/** Returns what a step `NAME-token` has recorded, and undefined for any other resource. */
export function leftTokenOf(resource: Recorded): LeftToken | undefined {
  if (typeIn(resource.urn) !== REMOTE_COMMAND) return undefined;
  const variables = variablesOf(resource);
  const { MACHINE: id, dockernet_token: token, dockernet_issued_token: issuedToken } = variables;
  const serial = serialIn(variables);
  const formerToken = variables.dockernet_former_token ?? "";
  return id && serial && token && issuedToken
    ? { id, serial, token, issuedToken, formerToken }
    : undefined;
}

/** True if the state shows that the cloud has given a machine's id to a later machine. */
export function isSuperseded(id: string, serial: string, state: readonly Recorded[]): boolean {
  const issues = state
    .flatMap(({ outputs }) => issueIn(outputs?.environment) ?? [])
    .filter((issue) => issue.id === id);
  const tokens = state.flatMap((each) => leftTokenOf(each) ?? []);
  const presentSerials = issues.map(
    (issue) => (tokens.find(({ issuedToken }) => issuedToken === issue.token) ?? issue).serial,
  );
  return presentSerials.length > 0 && !presentSerials.includes(serial);
}
