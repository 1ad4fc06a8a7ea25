import { askHost } from "../../host/access/ask.ts";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { isLab, upCommand } from "../../internal/pulumi/commandLines.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { readFacts, shellScript } from "../../internal/shell/facts.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import {
  certificatesOf,
  type EtcdCertificatesRecord,
  EtcdMemberRecord,
} from "../../internal/state/records/etcd.ts";
import { LIMITING_VERSIONS, limitsClients } from "../args/clients.ts";
import { clientUrl, DEFAULT_VERSION } from "../args/settings.ts";
import type { Cluster } from "../args/validate.ts";
import { certificatesIn, readCertificates } from "../certificates/certificateText.ts";
import { keptToken } from "../members/token.ts";
import { needsAuthentication, nextAccess } from "./access.ts";

export const CLIENTS_SCRIPT = new URL("../scripts/clients.sh", import.meta.url);

/** What the argument `clients` means for this update, given what earlier updates have done. */
export interface ClientPlan {
  /** The variable ACCESS of clients.sh; empty if the update leaves users and roles alone. */
  readonly access: string;
  /** The variable SOURCE of install.sh. */
  readonly source: string;
  /** As in {@link EtcdCertificatesRecord}. */
  readonly distrustedCa: string;
}

/** Throws if etcd cannot limit the clients, or if a removed client would keep its rights. */
export async function planClients(cluster: Cluster): Promise<ClientPlan> {
  const { clients, installation, name, component } = cluster;
  const token = (await keptToken(cluster)) ?? "";
  const state = await recordedState();
  const last = certificatesOf(state, token);
  const members = EtcdMemberRecord.readAll(state).filter((member) => member.token === token);
  const access = nextAccess(last?.access ?? "", last?.clients ?? [], clients);

  const { SOURCE, VERSION } = installation as Readonly<Record<string, string>>;
  const source = access === "" ? String(SOURCE) : sourceForPrefixes(String(SOURCE), members);
  const versions = source === "archive" ? [VERSION] : members.map(({ version }) => version);
  const problem = needsAuthentication(access) && versionsProblem(versions);
  if (problem) throw refusal(`etcd cluster ${name}: ${problem}`, component);
  const distrustedCa = last && access === "" ? await judgeRemovals(cluster, last) : "";
  return { access, source, distrustedCa };
}

/** No distribution's etcd can limit clients. An existing cluster changes its etcd only when asked. */
export function sourceForPrefixes(
  given: string,
  members: readonly Pick<EtcdMemberRecord, "source">[],
): string {
  if (given !== "either") return given;
  const hasArchive = members.some(({ source }) => source === "archive");
  return members.length === 0 || hasArchive ? "archive" : given;
}

function versionsProblem(versions: readonly (string | undefined)[]): string | undefined {
  const old = versions.find((version) => version !== undefined && !limitsClients(version));
  if (old === undefined) return undefined;
  const release = old.startsWith("3.6.")
    ? `version: "${LIMITING_VERSIONS.at(-1)}", sha256: …`
    : `version: "${DEFAULT_VERSION}"`;
  const setting = isLab() ? `archive: { ${release} }` : `source: { kind: "archive", ${release} }`;
  return (
    `in etcd ${old}, a client can get around its prefixes. Prefixes need ${LIMITING_VERSIONS.join(" or ")}, or a later patch release.\n` +
    `Fix: make a backup, set ${setting}, and run ${upCommand()}. The members upgrade in turn`
  );
}

/** Judges the plain names that have left `clients`. Returns `distrustedCa`. */
async function judgeRemovals(cluster: Cluster, last: EtcdCertificatesRecord): Promise<string> {
  const { name, component, clients, validity } = cluster;
  const declared = clients.map((client) => client.name);
  const removed = (last.clients ?? []).filter((each) => !declared.includes(each));
  const rotates = (await valueIfKnown(validity.rotation)) !== last.rotation;
  const run = await lastRunOf(`${name}-certificates`, { kind: "local" }, component);
  const trusted = certificatesIn(readCertificates(run?.output ?? "").ca) ?? [];
  const [currentCa = "", , formerCa] = trusted.map(({ serialNumber }) => serialNumber);

  const unrevoked = removed.length === 0 ? [] : await namesWithRights(cluster, removed);
  if (unrevoked.length > 0 && !rotates)
    throw refusal(`etcd cluster ${name}: ${removalProblem(unrevoked)}`, component);
  const distrustedCa = unrevoked.length > 0 ? currentCa : (last.distrustedCa ?? "");
  const staysTrusted = distrustedCa === currentCa || (distrustedCa === formerCa && !rotates);
  if (distrustedCa !== "" && staysTrusted) {
    const warning =
      "the certificate of a removed client stays valid while the members trust its CA.\n" +
      `Fix: after this update, set rotation to another new word, and run ${upCommand()}`;
    await logWarning(`etcd cluster ${name}: ${warning}`, component);
  }
  return distrustedCa;
}

const removalProblem = (names: readonly string[]): string =>
  `nothing revokes the certificate of ${names.join(", ")}, which may still use the keys. Choose one way:\n` +
  '- Give a client prefixes, as in { name: "shop", prefixes: { "/shop/": "readwrite" } }. up then revokes every client that you remove.\n' +
  "- Replace the CA: set rotation to a new word for this update, and to another new word for the next.\n" +
  "- If you have turned the authentication on yourself, delete the user with etcdctl user delete";

/** Leaves out the names that etcd's authentication is known to reject. */
async function namesWithRights(cluster: Cluster, names: readonly string[]): Promise<string[]> {
  const { memberName, host } = cluster.firstLivingMember;
  const [identity] = (await valueIfKnown(cluster.livingIdentities)) ?? [];
  const variables = { NAME: memberName, CLIENT_URL: identity ? clientUrl(identity) : "" };
  const question = shellScript([{ script: CLIENTS_SCRIPT, variables, call: "list_admitted" }]);
  const printed = identity && (await askHost(host, question));
  const facts = readFacts(typeof printed === "string" ? printed : "");
  if (facts.get("authentication") !== "on") return [...names];
  return names.filter((each) => facts.all("user").includes(each));
}
