import * as pulumi from "@pulumi/pulumi";
import { clientUrl } from "../../../components/etcd/index.ts";
import { EtcdCluster } from "../../../components/index.ts";
import { ownerOf } from "../../../components/internal/index.ts";
import type { LabOutputs } from "../../checks/schema.ts";
import type { Lab } from "../../environment/lab.ts";
import type { LabHost } from "../../environment/labDependencies.ts";
import { isAlive } from "../../environment/labHosts.ts";
import type { SharedResources } from "../../environment/shared.ts";
import { etcdClusterParts, type LabMember } from "../../topology/ofComponents.ts";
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
  const clientUrls = members.map((member) => [`etcd-${member.on}`, clientUrl(member)]);
  lab.record(...etcdClusterParts(members));
  return {
    ...outputs,
    urls: { ...Object.fromEntries(clientUrls), ...outputs.urls },
    notes: members.slice(0, 1).map((first) => howToConnect(first, members)),
    checks: etcdChecks(members),
  };
}

function howToConnect({ memberName, on, tls }: LabMember, members: readonly LabMember[]): string {
  const folder = `/etc/dockernet-etcd-${memberName}/now`;
  const client = tls
    ? `cd ${folder} && etcdctl --cacert ca.pem --cert cert.pem --key key.pem`
    : "etcdctl";
  return `To connect to etcd, run as root on ${on}: ${client} --endpoints ${members.map(clientUrl).join(",")} member list`;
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
  const identityOn = ({ name, address }: LabHost) => ({
    memberName: shared.nameOnHosts(name),
    address,
    clientPort: settings.clientPort,
    peerPort: settings.peerPort,
    tls,
  });
  const memberOn = (host: LabHost): LabMember => ({ ...identityOn(host), on: host.name });
  const etcd = new EtcdCluster(
    "etcd",
    {
      members: hosts.map((host) => ({ ...identityOn(host), host: host.ssh })),
      tls,
      supervisor,
      source: archive && { kind: "archive", ...archiveInput(shared, archive) },
      rotation: certificates.rotation,
      certificateDays: certificates.days,
      compaction,
      metricsPort,
      clients,
      continueFrom: memberNameOf(hosts.map(memberOn), shared.continueFrom),
      owner: ownerOf(shared.identity),
    },
    { parent: lab },
  );
  const living = hosts.filter(isAlive).map(memberOn);
  const outputs = {
    urls: metricsUrls(living, metricsPort),
    quorum: etcd.quorum,
    ...(clients.length > 0 && { etcdClients: clientOutputs(etcd) }),
  };
  return { etcd, members: living, outputs };
}

/** A user may name a member by the member's host. EtcdCluster refuses a name that is neither. */
function memberNameOf(members: readonly LabMember[], given: string | undefined) {
  if (members.some(({ memberName }) => memberName === given)) return given;
  return members.find(({ on }) => on === given)?.memberName ?? given;
}

function metricsUrls(
  members: readonly LabMember[],
  metricsPort: number | undefined,
): Record<string, string> {
  if (metricsPort === undefined) return {};
  return Object.fromEntries(
    members.map(({ on, address }) => [`metrics-${on}`, `http://${address}:${metricsPort}/metrics`]),
  );
}

/** One secret keeps the certificates out of the summary that Pulumi prints after each update. */
const clientOutputs = ({ caCertificate, clientCredentials }: EtcdCluster): pulumi.Output<object> =>
  pulumi.secret(
    Object.fromEntries(
      Object.entries(clientCredentials).map(([name, own]) => [name, { caCertificate, ...own }]),
    ),
  );
