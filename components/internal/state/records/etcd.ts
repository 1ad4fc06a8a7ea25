import { added, type Field, flag, list, number, optional, text } from "../fields.ts";
import { defineRecord, type ValuesOf } from "../record.ts";
import type { StoredResource } from "../resource.ts";
import { scriptRunOf } from "../scriptRun.ts";
import { StepIdRecord } from "./script.ts";
import { VmRecord } from "./vm.ts";

const TOKEN = text("TOKEN");

const FLAGS: Field<Readonly<Record<string, string>>> = {
  variable: "FLAGS",
  write: (flags) =>
    Object.entries(flags)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([flag, value]) => `--${flag}=${value}`)
      .join(" "),
  read: (words) =>
    Object.fromEntries(
      [...words.matchAll(/--([^= ]+)=(\S+)/g)].map(([, flag, value]) => [flag, value]),
    ),
};

/** member.sh describes the variables. */
export const EtcdMemberRecord = defineRecord({
  component: "EtcdMember",
  fields: {
    memberName: text("NAME"),
    token: TOKEN,
    address: text("ADDRESS"),
    peerPort: number("PEER_PORT"),
    clientPort: number("CLIENT_PORT"),
    flags: FLAGS,
    /** The CAs that the member trusts; empty without TLS. */
    ca: added(text("CA"), ""),
    /** The `disk` of the member's host. Releases up to 1.4.0 have not recorded the disk. */
    disk: optional(text("DISK")),
    source: optional(text("SOURCE")),
  },
  convert: (member, step) => ({
    ...member,
    vmSerial: VmRecord.read(step)?.serial,
    /** The version of etcd that the last run has started. */
    version: /: etcd ([\d.]+),/.exec(scriptRunOf(step).output ?? "")?.[1],
  }),
});
export type EtcdMemberRecord = ValuesOf<typeof EtcdMemberRecord>;

/** Is written from lines that begin with a member's name, and is read as those names. */
const PEERS: Field<readonly string[]> = {
  variable: "PEERS",
  write: (lines) => lines.join("\n"),
  read: (lines) => lines.match(/^\S+/gm) ?? [],
};

/** A successful run of quorum.sh. */
export const EtcdQuorumRecord = defineRecord({
  component: "EtcdCluster",
  step: /-quorum$/,
  fields: {
    token: added(TOKEN, undefined),
    /** The members that the run has seen healthy. */
    members: added(PEERS, []),
    rosterDigest: added(text("ROSTER"), undefined),
  },
});

export const EtcdRosterRecord = defineRecord({
  component: "EtcdCluster",
  step: /-roster$/,
  fields: {
    text: added(text("TEXT"), undefined),
    /** The compaction without the argument. Releases up to 1.5.0 have kept the whole history. */
    defaultCompaction: added(text("DEFAULT_COMPACTION"), "off"),
  },
  convert: (roster, step) => ({
    text: scriptRunOf(step).output ?? "",
    defaultCompaction: roster.defaultCompaction,
    stepId: StepIdRecord.read(step)?.stepId,
    /**
     * True for a 0.1.0 release, whose state may lack the proof that the cluster has had a quorum.
     * Such a roster may wrongly call the cluster new, and must be computed again.
     */
    isUnproven: roster.text === undefined,
  }),
});
export type EtcdRosterRecord = ValuesOf<typeof EtcdRosterRecord>;

/** certificates.sh describes the variables. */
export const EtcdCertificatesRecord = defineRecord({
  component: "EtcdCluster",
  step: /-certificates$/,
  fields: {
    token: TOKEN,
    rotation: text("ROTATION"),
    discarded: optional(text("DISCARDED")),
    keepsCa: optional(text("KEEPS_CA")),
    hasHadClients: optional(flag("HAS_HAD_CLIENTS")),
    clients: optional(list("CLIENTS", " ")),
    /** The rights that clients.sh keeps; empty unless a client has had prefixes. */
    access: optional(text("ACCESS")),
    /** The serial number of the CA that has signed the certificate of a client that nothing revokes. */
    distrustedCa: optional(text("DISTRUSTED_CA")),
  },
  convert: ({ discarded = "", keepsCa = "", ...settings }) => ({ ...settings, discarded, keepsCa }),
});
export type EtcdCertificatesRecord = ValuesOf<typeof EtcdCertificatesRecord>;

/** The certificates' step records what concerns the clients, because it survives the loss of every host. */
export const certificatesOf = (
  state: readonly StoredResource[],
  token: string,
): EtcdCertificatesRecord | undefined =>
  EtcdCertificatesRecord.readAll(state).find((run) => run.token === token);

/** True if the cluster has ever had a named client, whose certificate stays valid after its removal. */
export const hasHadClients = (state: readonly StoredResource[], token: string): boolean =>
  certificatesOf(state, token)?.hasHadClients === true;

/** The step that lets an engine keep its networks in etcd. */
export const StoreEngineRecord = defineRecord({
  component: "ClusterStoreEngine",
  fields: { token: text("CLUSTER") },
});
