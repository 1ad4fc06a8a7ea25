import * as pulumi from "@pulumi/pulumi";
import { lastRunOf, type Variables, variablesUnchanged } from "../../host/access/lastRun.ts";
import { HostScript } from "../../host/HostScript.ts";
import { isLab, upCommand } from "../../internal/pulumi/commandLines.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { reportDrift } from "../../internal/pulumi/probing.ts";
import { refusal, unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { EtcdCertificatesRecord, hasHadClients } from "../../internal/state/records/etcd.ts";
import type { Cluster } from "../args/validate.ts";
import { type KeyPair, readCertificates, serialsNotValidYet } from "./certificateText.ts";
import { CLOCK_FIX, describeClockOffset, nowSec, rejectsNewCertificates } from "./clocks.ts";
import { judgeExpiry } from "./expiry.ts";
import { type HostClock, readHostClocks } from "./hostClocks.ts";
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
): Certificates | undefined {
  if (!cluster.tls) return undefined;
  const { identities, validity, options } = cluster;
  const name = `${cluster.name}-certificates`;
  const identity = { token, rotation: validity.rotation };
  const settings = {
    MEMBERS: identities.apply((all) =>
      all.map(({ memberName, address }) => `${memberName} ${address}`).join("\n"),
    ),
    CLIENTS: cluster.clients.toSorted().join(" "),
    ...EtcdCertificatesRecord.write(identity),
    DAYS: validity.days.apply(String),
  };
  const everHasClients = token.apply(
    async (known) => cluster.clients.length > 0 || hasHadClients(await recordedState(), known),
  );
  const warned = warnOfExpiry(cluster, name, settings);
  const variables = {
    ...settings,
    ...EtcdCertificatesRecord.write({
      ...identity,
      discarded: warned.then(() => checkClocks(cluster, name, settings)),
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
      determinedBy: [
        "MEMBERS",
        "DAYS",
        ...EtcdCertificatesRecord.variables("rotation", "discarded"),
      ],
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
      const renewing = [...RENEWING, ...EtcdCertificatesRecord.variables("discarded")];
      return last !== undefined && !(await variablesUnchanged(last, renewing, variables));
    },
  };
}

const notIssuedYet = (): KeyPair | undefined =>
  pulumi.runtime.isDryRun() ? (unknown as KeyPair) : undefined;

/** The variables of certificates.sh whose change renews every certificate. */
const RENEWING = ["DAYS", ...EtcdCertificatesRecord.variables("token", "rotation")];

/**
 * Warns if this update keeps certificates that expire soon. The certificates come from the Pulumi
 * state, because the script's output is unknown in a preview that changes the members.
 */
async function warnOfExpiry(
  { name, component }: Cluster,
  stepName: string,
  settings: Variables,
): Promise<void> {
  const last = await lastRunOf(stepName, { kind: "local" }, component);
  if (!last) return;
  const keepsCertificates = await variablesUnchanged(last, RENEWING, settings);
  if (!keepsCertificates) return;
  // Every other certificate is issued with the shared client's or later, so never expires first.
  const { client } = readCertificates(last.output ?? "");
  const rotate = isLab()
    ? "set {certificates: {rotation: WORD}} to a new word in dockernet:etcd or dockernet:overlay"
    : "set rotation of the EtcdCluster to a new value";
  const fix = `${rotate}, then ${upCommand()}`;
  const expiry = judgeExpiry(client.certificate, new Date(), fix);
  if (!expiry || expiry.level === "ok") return;
  await logWarning(`etcd cluster ${name}: ${expiry.what}.\nFix: ${fix}`, component);
}

/**
 * Throws if a host's clock is so far off that the host would reject newly issued certificates.
 * Otherwise returns the variable DISCARDED for certificates.sh: the serial numbers of existing
 * certificates that must be replaced, because the workstation's clock was ahead when they were
 * issued.
 */
async function checkClocks(
  { component, members }: Cluster,
  name: string,
  settings: Variables,
): Promise<string> {
  const last = await lastRunOf(name, { kind: "local" }, component);
  const printed = last?.output ?? "";
  // DISCARDED lists the serial numbers of the certificates to replace. Keep its previous value even
  // after the replacement, because clearing the variable would make the next update run
  // certificates.sh again.
  const discardedBefore = EtcdCertificatesRecord.read(last)?.discarded ?? "";
  const hasSameSettings =
    last !== undefined && (await variablesUnchanged(last, Object.keys(settings), settings));
  if (hasSameSettings && serialsNotValidYet(printed, nowSec(), []).length === 0)
    return discardedBefore;

  // Each clock costs an SSH login, so the clocks are read only when they matter.
  const clocks = await readHostClocks(members, component);
  const offsets = clocks.map(({ offsetSec }) => offsetSec);
  const serials = serialsNotValidYet(printed, nowSec(), offsets);
  if (hasSameSettings && serials.length === 0) return discardedBefore;

  const problem = clocksProblem(clocks, Number(await valueIfKnown(settings.DAYS)));
  if (problem) throw refusal(problem, component);
  if (serials.length === 0) return discardedBefore;
  await reportDrift(
    "etcd's certificates are not valid yet, because a wrong clock issued them; up replaces them",
    component,
  );
  return serials.join(" ");
}

/**
 * Returns an error message if a host's clock is so far off that the host would reject certificates
 * issued now by the workstation.
 */
export function clocksProblem(clocks: readonly HostClock[], validDays: number): string | undefined {
  const wrong: string[] = [];
  for (const { hostName, offsetSec } of clocks) {
    if (offsetSec === undefined || !rejectsNewCertificates(offsetSec, validDays)) continue;
    wrong.push(`the clock of ${hostName} is ${describeClockOffset(offsetSec)} this machine's`);
  }
  if (wrong.length === 0) return undefined;
  return `etcd would reject new certificates, so none was issued: ${wrong.join(", and ")}.\nFix: ${CLOCK_FIX}`;
}
