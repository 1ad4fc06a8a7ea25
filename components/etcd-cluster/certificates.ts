import * as pulumi from "@pulumi/pulumi";
import { unframed } from "../host-script/frame.ts";
import { HostScript } from "../host-script/HostScript.ts";
import { lastRunOf, type Variables, variablesUnchanged } from "../host-script/lastRun.ts";
import { parseAssignments } from "../host-script/scriptText.ts";
import { reportDrift } from "../lib/pulumi/probing.ts";
import { refusal, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { type KeyPair, readCertificates, serialsNotValidYet } from "./certificateText.ts";
import { CLOCK_FIX, describeClockOffset, nowSec, rejectsNewCertificates } from "./clocks.ts";
import type { HostClock } from "./hostClocks.ts";
import type { MemberIdentity } from "./settings.ts";

export interface CertificatesArgs {
  readonly members: pulumi.Input<readonly MemberIdentity[]>;
  readonly token: pulumi.Input<string>;
  readonly rotation: pulumi.Input<string>;
  readonly days: pulumi.Input<number>;
  /**
   * Reads the clocks of the members' hosts. This costs an SSH login per host, so the function is
   * called only if certificates are about to be issued or appear not to be valid yet.
   */
  readonly readClocks: () => Promise<readonly HostClock[]>;
}

/** A certificate, its private key, and the CAs that the certificate's holder trusts, in PEM. */
export interface IssuedCertificate {
  readonly caCertificate: pulumi.Output<string>;
  readonly certificate: pulumi.Output<string>;
  /** The certificate's private key, marked as a Pulumi secret. */
  readonly key: pulumi.Output<string>;
}

/**
 * Issues the certificates of an etcd cluster with openssl on the workstation. Pulumi keeps the
 * certificates in its state as secrets.
 */
export function issueCertificates(
  name: string,
  { members, token, rotation, days, readClocks }: CertificatesArgs,
  opts: pulumi.CustomResourceOptions,
): {
  readonly client: IssuedCertificate;
  readonly memberOf: (memberName: pulumi.Input<string>) => IssuedCertificate;
} {
  const settings = {
    MEMBERS: pulumi
      .output(members)
      .apply((all) => all.map(({ memberName, address }) => `${memberName} ${address}`).join("\n")),
    TOKEN: token,
    ROTATION: rotation,
    DAYS: pulumi.output(days).apply(String),
  };
  const { stdout } = new HostScript(
    name,
    {
      script: new URL("certificates.sh", import.meta.url),
      variables: { ...settings, DISCARDED: checkClocks(name, settings, readClocks, opts.parent) },
      identity: ["TOKEN"],
      determinedBy: ["MEMBERS", "ROTATION", "DAYS", "DISCARDED"],
      expected: "(settings|former|ca|next|client|member)( [A-Za-z0-9+/=._-]+)+",
      secretOutput: true,
      previousOutput: true,
    },
    opts,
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
  };
}

/**
 * Throws if a host's clock is so far off that the host would reject newly issued certificates.
 * Otherwise returns the variable DISCARDED for certificates.sh: the serial numbers of existing
 * certificates that must be replaced, because the workstation's clock was ahead when they were
 * issued.
 */
async function checkClocks(
  name: string,
  settings: Variables,
  readClocks: CertificatesArgs["readClocks"],
  cluster: pulumi.Resource | undefined,
): Promise<string> {
  const last = await lastRunOf(name, { kind: "local" }, cluster);
  const printed = unframed(last?.stdout) ?? "";
  // DISCARDED lists the serial numbers of the certificates to replace. Keep its previous value even
  // after the replacement, because clearing the variable would make the next update run
  // certificates.sh again.
  const discardedBefore = parseAssignments(last?.stdin ?? "").DISCARDED ?? "";
  const hasSameSettings =
    last !== undefined && (await variablesUnchanged(last, Object.keys(settings), settings));
  if (hasSameSettings && serialsNotValidYet(printed, nowSec(), []).length === 0)
    return discardedBefore;

  const clocks = await readClocks();
  const offsets = clocks.map(({ offsetSec }) => offsetSec);
  const serials = serialsNotValidYet(printed, nowSec(), offsets);
  if (hasSameSettings && serials.length === 0) return discardedBefore;

  const problem = clocksProblem(clocks, Number(await valueIfKnown(settings.DAYS)));
  if (problem) throw refusal(problem, cluster);
  if (serials.length === 0) return discardedBefore;
  await reportDrift(
    "etcd's certificates are not valid yet, because a wrong clock issued them; up replaces them",
    cluster,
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

/** Returns an error message if the rotation label or the certificates' lifetime is invalid. */
export function certificatesProblem({
  rotation,
  days,
}: {
  readonly rotation: string;
  readonly days: number;
}) {
  if (!/^[\w.-]{0,64}$/.test(rotation)) {
    return (
      "expected only letters, digits, dots, hyphens and underscores for the rotation, " +
      `got ${JSON.stringify(rotation)}`
    );
  }
  return Number.isInteger(days) && days >= 1 && days <= 3650
    ? undefined
    : `expected certificates to be valid for 1 to 3650 days, got ${days}`;
}
