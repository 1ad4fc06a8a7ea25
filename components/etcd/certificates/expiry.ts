import { type Finding, ok, problem, warning } from "../../internal/util/finding.ts";
import { certificatesIn } from "./certificateText.ts";

/** A certificate that expires within this many days causes a warning to renew it. */
const SOON_DAYS = 30;
const DAY_MS = 86_400_000;

export const dayOf = (date: Date): string => date.toISOString().slice(0, 10);

/**
 * Judges the certificate that expires first in a PEM text. Returns undefined if the text has no
 * readable certificate.
 */
export function judgeExpiry(pem: string, now: Date, fix: string): Finding | undefined {
  const certificates = certificatesIn(pem);
  if (!certificates) return undefined;
  const id = "certificates";
  const end = new Date(Math.min(...certificates.map(({ validTo }) => Date.parse(validTo))));
  const advice = { why: "etcd and its clients reject expired certificates", fix };
  if (end < now) return problem(id, `the certificates for etcd expired on ${dayOf(end)}`, advice);
  const days = Math.floor((Number(end) - Number(now)) / DAY_MS);
  const what = `the certificates for etcd are valid until ${dayOf(end)}, ${days} days`;
  return days < SOON_DAYS ? warning(id, what, advice) : ok(id, what);
}
