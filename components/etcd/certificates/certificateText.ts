import { createPrivateKey, X509Certificate } from "node:crypto";

/** A certificate and its private key, in PEM. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

export interface EtcdCertificates {
  /** The CA certificates that members and clients trust, as concatenated PEM. */
  readonly ca: string;
  readonly client: KeyPair;
  /** Each member's certificate and key, by member name. */
  readonly members: Readonly<Record<string, KeyPair>>;
  /** The certificate and key of each name in the argument `clients`. */
  readonly named: ReadonlyMap<string, KeyPair>;
}

const pem = (base64 = ""): string => Buffer.from(base64, "base64").toString("utf8").trim();
const pair = (certificate?: string, key?: string): KeyPair => ({
  certificate: pem(certificate),
  key: pem(key),
});

/** Parses the output of certificates.sh into PEM certificates and keys. */
export function readCertificates(printed: string): EtcdCertificates {
  const lines = printed.split("\n").map((line) => line.split(" "));
  const linesOf = (kind: string): string[][] => lines.filter(([first]) => first === kind);
  const caLines = ["ca", "next", "former"].flatMap(linesOf);
  const trusted = caLines.map(([, certificate]) => pem(certificate));
  return {
    ca: trusted.join("\n"),
    client: linesOf("client").map(([, ...words]) => pair(...words))[0] ?? pair(),
    members: Object.fromEntries(
      linesOf("member").map(([, name = "", , ...words]) => [name, pair(...words)]),
    ),
    named: new Map(linesOf("named").map(([, name = "", ...words]) => [name, pair(...words)])),
  };
}

/** Returns the certificates of the members and clients in the output of certificates.sh. */
export function leavesIn(printed: string): X509Certificate[] {
  const { client, members, named } = readCertificates(printed);
  const pairs = [client, ...Object.values(members), ...named.values()];
  return certificatesIn(pairs.map(({ certificate }) => certificate).join("\n")) ?? [];
}

/**
 * Returns the serial numbers of the certificates in the output of certificates.sh that are not yet
 * valid by any clock: neither the workstation's (`nowSec`) nor a host's (`nowSec` plus the host's
 * offset). Returns none if a host's offset is unknown, because the workstation's clock may then be
 * the one that is wrong.
 */
export function serialsNotValidYet(
  printed: string,
  nowSec: number,
  offsetsSec: readonly (number | undefined)[],
): string[] {
  const known = offsetsSec.filter((offset) => offset !== undefined);
  if (known.length < offsetsSec.length) return [];
  const latestMs = (nowSec + Math.max(0, ...known)) * 1_000;
  const authorities = certificatesIn(readCertificates(printed).ca) ?? [];
  return [...authorities, ...leavesIn(printed)]
    .filter(({ validFrom }) => Date.parse(validFrom) > latestMs)
    .map(({ serialNumber }) => serialNumber);
}

/**
 * Parses the certificates in a PEM text. Returns undefined if the text has no certificate, or if
 * any certificate is damaged.
 */
export function certificatesIn(text: string): X509Certificate[] | undefined {
  try {
    const found = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
    return found.length === 0 ? undefined : found.map((each) => new X509Certificate(each));
  } catch {
    return undefined;
  }
}

/**
 * A CA certificate, a certificate issued by that CA, and the matching private key, in PEM. All
 * three are empty without TLS.
 */
export interface Credentials {
  readonly caCertificate: string;
  readonly certificate: string;
  readonly key: string;
}

/**
 * Returns an error message unless the CA, the certificate and the key belong together or are all
 * empty. The message never contains the key.
 */
export function credentialsProblem({
  caCertificate,
  certificate,
  key,
}: Credentials): string | undefined {
  const given = [caCertificate, certificate, key].filter((each) => each !== "").length;
  if (given === 0) return undefined;
  if (given < 3) return "expected a CA certificate, a certificate and its key, or none of them";
  const trusted = certificatesIn(caCertificate);
  if (!trusted) return "expected the CA certificate in PEM (-----BEGIN CERTIFICATE-----)";
  const [leaf] = certificatesIn(certificate) ?? [];
  if (!leaf) return "expected the certificate in PEM (-----BEGIN CERTIFICATE-----)";
  if (!trusted.some((ca) => leaf.checkIssued(ca) && leaf.verify(ca.publicKey))) {
    const caNames = trusted.map((ca) => nameOf(ca.subject)).join(", ");
    return `the certificate ${nameOf(leaf.subject)} was not issued by the CA ${caNames}`;
  }
  const secret = privateKey(key);
  if (!secret) return "expected the key in PEM (-----BEGIN PRIVATE KEY-----), without a passphrase";
  if (leaf.checkPrivateKey(secret)) return undefined;
  return `the key does not match the certificate ${nameOf(leaf.subject)}`;
}

function privateKey(text: string) {
  try {
    return createPrivateKey(text);
  } catch {
    return undefined;
  }
}

/**
 * Returns the common name (CN) in a certificate's subject, or the whole subject if there is no CN.
 */
const nameOf = (subject: string): string =>
  /^CN=(.*)$/m.exec(subject)?.[1] ?? subject.replaceAll("\n", ", ");
