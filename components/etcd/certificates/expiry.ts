import type { X509Certificate } from "node:crypto";
import { type Finding, ok, problem, warning } from "../../internal/util/finding.ts";
import { certificatesIn } from "./certificateText.ts";

export const DEFAULT_CERTIFICATE_DAYS = 3650;
/** A certificate that expires within this many days causes a warning to renew it. */
const SOON_DAYS = 30;
const DAY_MS = 86_400_000;

type Validity = Pick<X509Certificate, "validFrom" | "validTo">;

export const dayOf = (date: Date): string => date.toISOString().slice(0, 10);

const lifeMs = ({ validFrom, validTo }: Validity): number =>
  Date.parse(validTo) - Date.parse(validFrom);

/** Returns the days for which a certificate was issued. */
export const issuedDays = (certificate: Validity): number =>
  Math.round(lifeMs(certificate) / DAY_MS);

const earliest = (times: readonly number[]): Date => new Date(Math.min(...times));

export const expiryOf = (certificates: readonly Validity[]): Date =>
  earliest(certificates.map(({ validTo }) => Date.parse(validTo)));

/** Returns when the first of the certificates enters the last third of its life. */
export const renewalOf = (certificates: readonly Validity[]): Date =>
  earliest(certificates.map((each) => Date.parse(each.validTo) - lifeMs(each) / 3));

export const expiresSoon = (certificates: readonly Validity[], now: Date): boolean =>
  Number(expiryOf(certificates)) - Number(now) < SOON_DAYS * DAY_MS;

/**
 * Judges the certificate that expires first in a PEM text. Returns undefined if the text has no
 * readable certificate. `up` is the command that updates the stack.
 */
export function judgeExpiry(pem: string, now: Date, up: string): Finding | undefined {
  const certificates = certificatesIn(pem);
  if (!certificates) return undefined;
  const id = "certificates";
  const end = expiryOf(certificates);
  const renewal = renewalOf(certificates);
  const fix = renewal <= now ? `${up} renews them` : `after ${dayOf(renewal)}, ${up} renews them`;
  const advice = { why: "etcd and its clients reject expired certificates", fix };
  if (end < now) return problem(id, `the certificates for etcd expired on ${dayOf(end)}`, advice);
  const days = Math.floor((Number(end) - Number(now)) / DAY_MS);
  const what = `the certificates for etcd are valid until ${dayOf(end)}, ${days} days`;
  return expiresSoon(certificates, now) ? warning(id, what, advice) : ok(id, what);
}
