import * as pulumi from "@pulumi/pulumi";
import { watchDeletions } from "../host/data/deletions.ts";
import { noteVmOfMember } from "../host/data/heldVms.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gatedExceptInPreview, withoutDependencies } from "../internal/pulumi/gated.ts";
import { noteHarmless } from "../internal/pulumi/independent.ts";
import type { EtcdClusterArgs, EtcdClusterMember, EtcdOfHostsArgs } from "./args/args.ts";
import { withAcceptedFlags } from "./args/harmfulFlags.ts";
import { clientUrl, type MemberIdentity, metricsTarget, peerUrl } from "./args/settings.ts";
import { type Cluster, validateCluster } from "./args/validate.ts";
import { issueCertificates } from "./certificates/certificates.ts";
import { keepRights } from "./clients/keepRights.ts";
import { planClients } from "./clients/plan.ts";
import { withFreePorts } from "./members/checkPorts.ts";
import { startMembers } from "./members/members.ts";
import { describeQuorum, requireConfirmedQuorum, waitForQuorum } from "./members/quorum.ts";
import { recordMembers } from "./members/roster.ts";
import { createToken } from "./members/token.ts";

export type { EtcdClusterArgs, EtcdClusterMember, EtcdOfHostsArgs };

/** The credentials of one name in `clients`. Both resolve once the client has its rights. */
export interface EtcdClientCredentials {
  /** The client's certificate, in PEM. */
  readonly certificate: pulumi.Output<string>;
  /** The private key of the certificate, in PEM; a secret. */
  readonly privateKey: pulumi.Output<string>;
}

/**
 * An etcd cluster. Unless `enableV2` is false, the cluster serves the v2 API that Docker's cluster
 * store needs. Unless `tls` is false, members and clients use TLS.
 *
 * All members of a new cluster start at the same time. In a running cluster, members are added,
 * changed and removed one at a time, and the preview shows how the change affects the quorum.
 * Changing to an even number of members causes a warning, because such a cluster tolerates no more
 * failures than a cluster with one member fewer.
 *
 * Every preview and update checks that the members form one cluster, hold the same data, and have
 * no alarm. A fault shows as drift, and `up` fails with a fix (docs/guides/operating-etcd.md).
 *
 * @example
 * ```ts
 * import { EtcdCluster } from "dockernet";
 *
 * const host = (address: string, hostKey: string) => ({ kind: "ssh", connection: { host: address, hostKey } }) as const;
 * const hosts = { node1: host("10.0.0.11", "ssh-ed25519 AAAA…"), node2: host("10.0.0.12", "ssh-ed25519 AAAA…") };
 * export const { clientUrls } = new EtcdCluster("etcd", { hosts });
 * ```
 */
export class EtcdCluster extends pulumi.ComponentResource {
  /** Client URL of each member, by member name. Resolves once every member has a quorum. */
  readonly clientUrls: pulumi.Output<Record<string, string>>;
  /** Peer URL of each member, by member name. Resolves once every member has a quorum. */
  readonly peerUrls: pulumi.Output<Record<string, string>>;
  /**
   * A readable summary of the members, the quorum size and the number of failures that the cluster
   * tolerates. The value is known during a preview, so export it from the stack to see the effect
   * of changing `members`.
   */
  readonly quorum: pulumi.Output<string>;
  /**
   * The cluster's CA certificates, as concatenated PEM; empty without TLS. Resolves once every
   * member has a quorum.
   */
  readonly caCertificate: pulumi.Output<string>;
  /** The certificate that Docker's engines and other clients share, in PEM; empty without TLS. */
  readonly clientCertificate: pulumi.Output<string>;
  /** The private key of `clientCertificate`, in PEM; a secret. Empty without TLS. */
  readonly clientKey: pulumi.Output<string>;
  /** The certificate and the private key of each name in `clients`, by that name. */
  readonly clientCredentials: Readonly<Record<string, EtcdClientCredentials>>;
  /**
   * `ADDRESS:PORT` of each member that has a `metricsPort`, as Prometheus expects its targets.
   * Resolves once every member has a quorum.
   */
  readonly metricsTargets: pulumi.Output<string[]>;
  /**
   * The cluster's token, which is unique even among clusters with the same members. Adding or
   * removing members does not change the token.
   */
  readonly token: pulumi.Output<string>;

  constructor(
    name: string,
    args: EtcdOfHostsArgs | EtcdClusterArgs,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    super("dockernet:index:EtcdCluster", name, {}, componentOptions(opts));
    noteHarmless(this, opts);
    const options = childOptions(opts, { parent: this });
    const cluster = withFreePorts(withAcceptedFlags(validateCluster(this, name, args, options)));
    watchDeletions();
    for (const { host } of cluster.members) noteVmOfMember(host);
    const token = createToken(cluster);
    const clientPlan = planClients(cluster);
    const certificates = issueCertificates(cluster, token, clientPlan);
    const membership = recordMembers(cluster, token);
    const members = startMembers(cluster, token, certificates, membership, clientPlan);
    const hasHadClients = certificates?.hasHadClients ?? false;
    const quorumStep = waitForQuorum(cluster, token, membership, members, hasHadClients);
    const rights = keepRights(cluster, clientPlan, token, quorumStep.stdout);
    const ready = pulumi.all([
      quorumStep.stdout,
      rights,
      requireConfirmedQuorum(cluster, quorumStep),
    ]);

    const afterQuorum = <T>(value: pulumi.Input<T>) =>
      gatedExceptInPreview(withoutDependencies(value), ready);
    this.token = token;
    this.quorum = withoutDependencies(describeQuorum(cluster, opts?.parent));
    this.clientUrls = afterQuorum(urlsByMember(cluster, clientUrl));
    this.peerUrls = afterQuorum(urlsByMember(cluster, peerUrl));
    this.caCertificate = afterQuorum(certificates?.client.caCertificate ?? "");
    this.clientCertificate = afterQuorum(certificates?.client.certificate ?? "");
    this.clientKey = afterQuorum(certificates?.client.key ?? "");
    const credentialsOf = (client: string): EtcdClientCredentials => {
      const { certificate = "", key = "" } = certificates?.clientOf(client) ?? {};
      return { certificate: afterQuorum(certificate), privateKey: afterQuorum(key) };
    };
    this.clientCredentials = Object.fromEntries(
      cluster.clients.map((client) => [client.name, credentialsOf(client.name)]),
    );
    this.metricsTargets = afterQuorum(metricsTargetsOf(cluster));
    const { clientUrls, peerUrls, metricsTargets, quorum } = this;
    const { caCertificate, clientCertificate, clientKey, clientCredentials } = this;
    const credentials = { caCertificate, clientCertificate, clientKey, clientCredentials };
    this.registerOutputs({ clientUrls, peerUrls, metricsTargets, token, quorum, ...credentials });
  }
}

const metricsTargetsOf = ({ livingIdentities }: Cluster): pulumi.Output<string[]> =>
  livingIdentities.apply((members) => members.flatMap((member) => metricsTarget(member) ?? []));

const urlsByMember = (
  { identities }: Cluster,
  urlOf: (member: MemberIdentity) => string,
): pulumi.Output<Record<string, string>> =>
  identities.apply((members) =>
    Object.fromEntries(members.map((member) => [member.memberName, urlOf(member)])),
  );
