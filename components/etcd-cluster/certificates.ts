import * as pulumi from "@pulumi/pulumi";
import { unframed } from "../host-script/frame.ts";
import { HostScript } from "../host-script/HostScript.ts";
import { lastRunOf, unchanged, type Variables } from "../host-script/lastRun.ts";
import { assignedIn } from "../host-script/scriptText.ts";
import { reportDrift } from "../lib/pulumi/probing.ts";
import { refusal, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { type KeyPair, readCertificates, serialsNotValidYet } from "./certificateText.ts";
import { CLOCK_FIX, nowSec, offsetText, rejectsNewCertificates } from "./clocks.ts";
import type { HostClock } from "./hostClocks.ts";
import type { MemberIdentity } from "./settings.ts";

export interface CertificatesArgs {
  readonly members: pulumi.Input<readonly MemberIdentity[]>;
  readonly token: pulumi.Input<string>;
  readonly rotation: pulumi.Input<string>;
  readonly days: pulumi.Input<number>;
  /**
   * Costs an SSH login on each host, so it is called only if certificates are to be issued or seem
   * not to be valid yet.
   */
  readonly readClocks: () => Promise<readonly HostClock[]>;
}

/** A certificate with its key, and the CAs that its owner trusts, in PEM. */
export interface IssuedCertificate {
  readonly caCertificate: pulumi.Output<string>;
  readonly certificate: pulumi.Output<string>;
  /** A secret. */
  readonly key: pulumi.Output<string>;
}

/**
 * The certificates of an etcd cluster, made by openssl on the host that runs Pulumi and kept in the
 * state as secrets.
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
 * Throws before certificates are issued that a host would reject because of its clock. Returns the
 * variable DISCARDED: the serial numbers of recorded certificates that were issued by a clock that
 * was ahead.
 */
async function checkClocks(
  name: string,
  settings: Variables,
  readClocks: CertificatesArgs["readClocks"],
  cluster: pulumi.Resource | undefined,
): Promise<string> {
  const last = await lastRunOf(name, { kind: "local" }, cluster);
  const printed = unframed(last?.stdout) ?? "";
  // The variable keeps its value after a replacement, or the next update would run the script
  // again.
  const discardedBefore = assignedIn(last?.stdin ?? "").DISCARDED ?? "";
  const hasSameSettings =
    last !== undefined && (await unchanged(last, Object.keys(settings), settings));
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
 * An error message if a host would reject certificates that this machine issues now; undefined
 * otherwise.
 */
export function clocksProblem(clocks: readonly HostClock[], validDays: number): string | undefined {
  const wrong = clocks.flatMap(({ hostName, offsetSec }) => {
    if (offsetSec === undefined || !rejectsNewCertificates(offsetSec, validDays)) return [];
    return `the clock of ${hostName} is ${offsetText(offsetSec)} this machine's`;
  });
  if (wrong.length === 0) return undefined;
  return `etcd would reject new certificates, so none was issued: ${wrong.join(", and ")}.\nFix: ${CLOCK_FIX}`;
}

/** An error message if the settings of certificates are invalid; undefined otherwise. */
export function certificatesProblem({
  rotation,
  days,
}: {
  readonly rotation: string;
  readonly days: number;
}) {
  if (!/^[\w.-]{0,64}$/.test(rotation)) {
    return `expected only letters, digits, dots, hyphens and underscores for the rotation, got ${JSON.stringify(rotation)}`;
  }
  return Number.isInteger(days) && days >= 1 && days <= 3650
    ? undefined
    : `expected certificates to be valid for 1 to 3650 days, got ${days}`;
}
