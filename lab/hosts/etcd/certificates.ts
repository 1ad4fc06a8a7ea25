import { CLOCK_FIX, certificatesIn, dayOf, judgeExpiry } from "../../../components/etcd/index.ts";
import {
  type FactScript,
  type Facts,
  type Finding,
  problem,
} from "../../../components/internal/index.ts";
import { ASK_SCRIPT, type NamedMember } from "../etcd.ts";
import { factsOn } from "../facts.ts";

/**
 * A TLS certificate found on a host, and the CA bundle installed with the certificate, both in PEM
 * format.
 */
export interface HostCertificate {
  readonly whose: "etcd" | "engine";
  readonly certificate: string;
  readonly ca: string;
  /**
   * The current time on the certificate's host. The host's clock decides whether etcd accepts the
   * certificate.
   */
  readonly hostTime?: Date;
}

const UP = "npx pulumi up";
const RENEW = `set {certificates: {rotation: WORD}} to a new word in dockernet:etcd or dockernet:overlay, then ${UP}`;
const CORRECT_CLOCKS = `${CLOCK_FIX}; then npx pulumi up replaces certificates that are not valid yet`;

/** Returns the script that prints the certificates of the member `name` and of its engine. */
export const certificateFacts = (name: string): FactScript => ({
  script: ASK_SCRIPT,
  variables: { NAME: name },
  call: "certificates",
});

/**
 * Reads the certificates that a member and its Docker engine use. Returns an empty list if TLS is
 * off, and undefined if the host does not respond.
 */
export async function hostCertificates({
  name,
  session,
}: NamedMember): Promise<HostCertificate[] | undefined> {
  const facts = await factsOn(session, certificateFacts(name));
  return facts && certificatesOf(facts);
}

export const certificatesOf = ({ all }: Facts): HostCertificate[] =>
  all("certificate").flatMap((line) => {
    const [whose, certificate = "", ca = "", hostSec] = line.split(" ");
    if (whose !== "etcd" && whose !== "engine") return [];
    const hostTime = hostSec ? new Date(Number(hostSec) * 1_000) : undefined;
    return [{ whose, certificate: text(certificate), ca: text(ca), hostTime }];
  });

const text = (base64: string): string => Buffer.from(base64, "base64").toString("utf8");

/**
 * Returns a finding for each invalid certificate of a host. If all certificates are valid, returns
 * one finding with the earliest expiry date. `address` is the address at which other hosts reach
 * this host.
 */
export function judgeCertificates(
  found: readonly HostCertificate[],
  address?: string,
  now = found[0]?.hostTime ?? new Date(),
): Finding[] {
  const problems = found.flatMap((each) => certificateProblem(each, address, now) ?? []);
  if (problems.length > 0) return problems;
  const pem = found.map(({ certificate }) => certificate).join("\n");
  const expiry = judgeExpiry(pem, now, UP);
  return expiry ? [expiry] : [];
}

function certificateProblem(
  { whose, certificate, ca }: HostCertificate,
  address: string | undefined,
  now: Date,
): Finding | undefined {
  const name = whose === "etcd" ? "the certificate of etcd" : "the engine's certificate for etcd";
  const invalid = (reason: string, fix = RENEW) =>
    problem("certificates", `${name} ${reason}`, fix);
  const [leaf] = certificatesIn(certificate) ?? [];
  if (!leaf) return invalid("is damaged");
  if (leaf.validToDate < now)
    return invalid(`expired on ${dayOf(leaf.validToDate)}`, `${UP} renews the certificates`);
  const issuer = certificatesIn(ca)?.find(
    (each) => leaf.checkIssued(each) && leaf.verify(each.publicKey),
  );
  const notYetValid = [leaf, issuer].find((each) => each !== undefined && each.validFromDate > now);
  if (notYetValid)
    return invalid(
      `is not valid before ${notYetValid.validFrom}, by the clock of its host`,
      CORRECT_CLOCKS,
    );
  if (!issuer) return invalid("was not issued by the cluster's CA");
  if (whose === "etcd" && address !== undefined && leaf.checkIP(address) === undefined) {
    return invalid(`is valid for ${addressesOf(leaf.subjectAltName)}, not ${address}`);
  }
  return undefined;
}

const addressesOf = (names = ""): string => names.replaceAll("IP Address:", "") || "no address";
