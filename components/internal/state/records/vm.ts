import { added, optional, text } from "../fields.ts";
import { defineRecord, type ValuesOf } from "../record.ts";
import type { StoredResource } from "../resource.ts";

// Releases up to 1.4.0 have recorded only the cloud's id of a VM or disk, which is also its serial.

const ID = text("MACHINE");
const SERIAL = text("dockernet_machine");
const TOKEN = text("dockernet_token");

/** The VM of the program on which a script has run. machine.sh describes the variables. */
export const VmRecord = defineRecord({
  fields: {
    id: ID,
    serial: added(SERIAL, undefined),
    token: added(TOKEN, undefined),
    storageId: optional(text("STORAGE")),
    storageSerial: optional(text("dockernet_storage")),
  },
  convert: ({ id, serial = id, storageId, storageSerial = storageId }) => ({
    id,
    serial,
    storageSerial,
  }),
});

/** The step `VM-serial`: the serial and the token that a stack has issued to a machine or disk. */
export const SerialRecord = defineRecord({
  isEnvironment: true,
  fields: {
    /** The cloud's id. */
    id: text("DOCKERNET_ID"),
    /** What scripts, engines and records store. For an adopted resource, the serial is the id. */
    serial: text("DOCKERNET_SERIAL"),
    token: text("DOCKERNET_TOKEN"),
  },
});
export type Issue = ValuesOf<typeof SerialRecord>;

/** The step `VM-token`: an issue whose token is on the machine. */
export const TokenRecord = defineRecord({
  fields: {
    id: ID,
    serial: SERIAL,
    token: TOKEN,
    /** The token that the step `VM-serial` had when this token was last confirmed. */
    issuedToken: text("dockernet_issued_token"),
    /** The token of the machine's predecessor, or empty. */
    formerToken: text("dockernet_former_token"),
  },
});
export type LeftToken = ValuesOf<typeof TokenRecord>;

export const REMOTE_ENGINE = "dockernet:index:RemoteEngine";

/** The outputs of a `RemoteEngine`. */
export interface RemoteEngineRecord {
  readonly vmSerial?: string | undefined;
  readonly vmTrigger?: string | undefined;
}

export function remoteEngineRecordOf({ outputs }: StoredResource): RemoteEngineRecord {
  const { vmId, vmSerial = vmId, vmTrigger } = (outputs ?? {}) as Partial<Record<string, string>>;
  return { vmSerial, vmTrigger };
}

export const remoteEngineRecordsIn = (state: readonly StoredResource[]): RemoteEngineRecord[] =>
  state.filter(({ type }) => type === REMOTE_ENGINE).map(remoteEngineRecordOf);

/** Returns the serial of the machine behind an issue. A missing token gives a VM a later serial. */
export function presentSerialOf(issue: Issue, state: readonly StoredResource[]): string {
  const left = TokenRecord.readAll(state).find(({ issuedToken }) => issuedToken === issue.token);
  return (left ?? issue).serial;
}

/** True if the state shows that the cloud has given a machine's id to a later machine. */
export function isSuperseded(
  id: string,
  serial: string,
  state: readonly StoredResource[],
): boolean {
  const issues = SerialRecord.readAll(state).filter((issue) => issue.id === id);
  const presentSerials = issues.map((issue) => presentSerialOf(issue, state));
  return presentSerials.length > 0 && !presentSerials.includes(serial);
}
