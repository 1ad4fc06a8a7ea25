import * as pulumi from "@pulumi/pulumi";
import { lastRunOf, variablesUnchanged } from "../../host/access/lastRun.ts";
import { HostScript } from "../../host/HostScript.ts";
import { withoutDependencies } from "../../internal/pulumi/gated.ts";
import { unknown } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { EtcdCertificatesRecord, hasHadClients } from "../../internal/state/records/etcd.ts";
import type { Cluster } from "../args/validate.ts";
import type { ClientPlan } from "../clients/plan.ts";
import { type KeyPair, readCertificates } from "./certificateText.ts";
import { discardedSerials, ROTATING } from "./discarded.ts";
import { DEFAULT_CERTIFICATE_DAYS } from "./expiry.ts";
import { mustKeepCa } from "./rotation.ts";

/** A certificate, its private key, and the CAs that the certificate's holder trusts, in PEM. */
export interface IssuedCertificate {
  readonly caCertificate: pulumi.Output<string>;
  readonly certificate: pulumi.Output<string>;
  /** The certificate's private key, marked as a Pulumi secret. */
  readonly key: pulumi.Output<string>;
}

export interface Certificates {
  readonly client: IssuedCertificate;
  readonly memberOf: (memberName: pulumi.Input<string>) => IssuedCertificate;
  readonly clientOf: (name: string) => IssuedCertificate;
  /** True if a named client has, or has ever had, a certificate. */
  readonly hasHadClients: pulumi.Output<boolean>;
  /** Tells whether this update replaces the certificates that the members have. */
  readonly areRenewed: () => Promise<boolean>;
}

/**
 * Issues the certificates of an etcd cluster with openssl on the workstation. Pulumi keeps the
 * certificates in its state as secrets. Returns undefined for a cluster without TLS.
 */
export function issueCertificates(
  cluster: Cluster,
  token: pulumi.Output<string>,
  clientPlan: Promise<ClientPlan>,
): Certificates | undefined {
  if (!cluster.tls) return undefined;
  const { identities, validity, options } = cluster;
  const name = `${cluster.name}-certificates`;
  const identity = { token, rotation: validity.rotation };
  const settings = {
    MEMBERS: identities.apply((all) =>
      all.map(({ memberName, address }) => `${memberName} ${address}`).join("\n"),
    ),
    ...EtcdCertificatesRecord.write({
      ...identity,
      clients: cluster.clients.map((client) => client.name).sort(),
    }),
    DAYS: validity.apply(({ days = DEFAULT_CERTIFICATE_DAYS }) => String(days)),
  };
  const everHasClients = token.apply(
    async (known) => cluster.clients.length > 0 || hasHadClients(await recordedState(), known),
  );
  const discarded = validity.apply(({ days }) => discardedSerials(cluster, name, settings, days));
  const variables = {
    ...settings,
    ...EtcdCertificatesRecord.write({
      ...identity,
      discarded: withoutDependencies(discarded),
      access: clientPlan.then(({ access }) => access),
      distrustedCa: clientPlan.then(({ distrustedCa }) => distrustedCa),
      keepsCa: mustKeepCa(cluster, name),
      hasHadClients: everHasClients,
    }),
  };
  const { stdout } = new HostScript(
    name,
    {
      script: new URL("certificates.sh", import.meta.url),
      variables,
      identity: EtcdCertificatesRecord.variables("token"),
      // CLIENTS is left out, so that the preview of a new client knows all other certificates.
      determinedBy: ["MEMBERS", ...EtcdCertificatesRecord.variables("rotation", "discarded")],
      expected: "(settings|former|ca|next|client|named|member)( [A-Za-z0-9+/=._-]+)+",
      secretOutput: true,
      previousOutput: true,
    },
    options,
  );
  const all = stdout.apply(readCertificates);
  const caCertificate = pulumi.unsecret(all.apply(({ ca }) => ca));
  const issued = (pair: pulumi.Output<KeyPair | undefined>): IssuedCertificate => ({
    caCertificate,
    certificate: pulumi.unsecret(pair.apply((known) => known?.certificate ?? "")),
    key: pulumi.secret(pair.apply((known) => known?.key ?? "")),
  });
  return {
    client: issued(all.apply(({ client }) => client)),
    memberOf: (memberName) =>
      issued(pulumi.all([all, memberName]).apply(([{ members: own }, each]) => own[each])),
    clientOf: (clientName) =>
      issued(all.apply(({ named }) => named.get(clientName) ?? notIssuedYet())),
    hasHadClients: everHasClients,
    async areRenewed() {
      const last = await lastRunOf(name, { kind: "local" }, cluster.component);
      const renewing = [...ROTATING, ...EtcdCertificatesRecord.variables("discarded")];
      return last !== undefined && !(await variablesUnchanged(last, renewing, variables));
    },
  };
}

const notIssuedYet = (): KeyPair | undefined =>
  pulumi.runtime.isDryRun() ? (unknown as KeyPair) : undefined;
