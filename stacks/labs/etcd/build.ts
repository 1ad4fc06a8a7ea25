import * as pulumi from "@pulumi/pulumi";
import { clientUrl, type MemberIdentity } from "../../../components/etcd/index.ts";
import { EtcdCluster } from "../../../components/index.ts";
import { ownerOf } from "../../../components/internal/index.ts";
import type { LabOutputs } from "../../checks/schema.ts";
import type { Lab } from "../../environment/lab.ts";
import type { SharedResources } from "../../environment/shared.ts";
import { etcdClusterParts } from "../../topology/ofComponents.ts";
import { archiveInput } from "../../values/secrets.ts";
import type { LabSettings } from "../index.ts";
import { etcdChecks } from "./checks.ts";

/** Builds rows 9.1 to 9.3 of the tutorial: an etcd cluster. The hosts do not need Docker. */
export function buildEtcd(
  lab: Lab,
  settings: LabSettings["etcd"],
  shared: SharedResources,
): LabOutputs {
  const { members, outputs } = createEtcdCluster(lab, settings, shared);
  const clientUrls = members.map((member) => [`etcd-${member.memberName}`, clientUrl(member)]);
  lab.record(...etcdClusterParts(members));
  return {
    ...outputs,
    urls: { ...Object.fromEntries(clientUrls), ...outputs.urls },
    notes: members.slice(0, 1).map((first) => howToConnect(first, members)),
    checks: etcdChecks(members),
  };
}

function howToConnect(
  { memberName, tls }: MemberIdentity,
  members: readonly MemberIdentity[],
): string {
  const folder = `/etc/dockernet-etcd-${memberName}/now`;
  const client = tls
    ? `cd ${folder} && etcdctl --cacert ca.pem --cert cert.pem --key key.pem`
    : "etcdctl";
  return `To connect to etcd, run as root on ${memberName}: ${client} --endpoints ${members.map(clientUrl).join(",")} member list`;
}

/**
 * Creates an etcd cluster with one member on each host. The labs `etcd` and `overlay` give the
 * cluster the same resource name, so switching between the two labs keeps etcd's data.
 */
export function createEtcdCluster(
  lab: Lab,
  settings: LabSettings["etcd"],
  shared: SharedResources,
) {
  const { supervisor, archive, certificates, compaction, metricsPort, clients } = settings;
  const hosts = shared.hosts();
  const tls = shared.hasEtcdTls;
  const members = hosts.map(({ name, address, ssh }) => ({
    memberName: name,
    address,
    host: ssh,
    tls,
  }));
  const etcd = new EtcdCluster(
    "etcd",
    {
      members,
      tls,
      supervisor,
      source: archive && { kind: "archive", ...archiveInput(shared, archive) },
      rotation: certificates.rotation,
      certificateDays: certificates.days,
      compaction,
      metricsPort,
      clients,
      continueFrom: shared.continueFrom,
      owner: ownerOf(shared.identity),
    },
    { parent: lab },
  );
  const living = members.filter(({ host }) => !host.gone);
  const outputs = {
    urls: metricsUrls(living, metricsPort),
    quorum: etcd.quorum,
    ...(clients.length > 0 && { etcdClients: clientOutputs(etcd) }),
  };
  return { etcd, members: living, outputs };
}

function metricsUrls(
  members: readonly MemberIdentity[],
  metricsPort: number | undefined,
): Record<string, string> {
  if (metricsPort === undefined) return {};
  return Object.fromEntries(
    members.map(({ memberName, address }) => [
      `metrics-${memberName}`,
      `http://${address}:${metricsPort}/metrics`,
    ]),
  );
}

/** One secret keeps the certificates out of the summary that Pulumi prints after each update. */
const clientOutputs = ({ caCertificate, clientCredentials }: EtcdCluster): pulumi.Output<object> =>
  pulumi.secret(
    Object.fromEntries(
      Object.entries(clientCredentials).map(([name, own]) => [name, { caCertificate, ...own }]),
    ),
  );
