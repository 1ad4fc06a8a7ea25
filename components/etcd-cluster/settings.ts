import type * as pulumi from "@pulumi/pulumi";
import { isAddress } from "../lib/cidr.ts";
import {
  type Archive,
  archiveProblem,
  archiveVariables,
  type Checksums,
} from "../lib/util/archives.ts";
import { counted, repeated } from "../lib/util/lists.ts";
import { PORTS } from "../lib/util/ports.ts";

/** Name, address and ports of an etcd member. */
export interface MemberIdentity {
  /** Name of the member, `--name` of etcd: letters, digits and hyphens. */
  readonly memberName: string;
  /**
   * IPv4 address at which peers and clients reach it. One of the host's interfaces must have it.
   */
  readonly address: string;
  /**
   * TCP port for clients.
   * @default 2379 (IANA's etcd-client)
   */
  readonly clientPort?: number;
  /**
   * TCP port for peers, the other members.
   * @default 2380 (IANA's etcd-server)
   */
  readonly peerPort?: number;
  /**
   * Whether peers and clients talk TLS to it.
   * @default false
   */
  readonly tls?: boolean;
}

/** Maximum number of members: with more, each write waits for more replies (etcd's FAQ). */
const MAX_MEMBERS = 7;

const scheme = ({ tls = false }: MemberIdentity): string => (tls ? "https" : "http");
export const clientUrl = (member: MemberIdentity): string =>
  `${scheme(member)}://${member.address}:${member.clientPort ?? PORTS.etcdClient}`;
export const peerUrl = (member: MemberIdentity): string =>
  `${scheme(member)}://${member.address}:${member.peerPort ?? PORTS.etcdPeer}`;
/** The URL at which a member listens for its own host. */
export const ownUrl = (member: MemberIdentity): string =>
  clientUrl({ ...member, address: "127.0.0.1" });

/** The value of etcd's `--initial-cluster`, with members in the given order. */
export const initialCluster = (members: readonly MemberIdentity[]): string =>
  members.map((member) => `${member.memberName}=${peerUrl(member)}`).join(",");

/** A member as a line for the scripts: name, client URL and peer URL. */
export const memberLine = (member: MemberIdentity): string =>
  `${member.memberName} ${clientUrl(member)} ${peerUrl(member)}`;

/** Number of members of `size` that may fail while a majority, ⌊size/2⌋+1, remains. */
export const failureTolerance = (size: number): number => size - (Math.floor(size / 2) + 1);

/** Members of a cluster, its quorum and the failures that it tolerates, in words. */
export function quorumText(members: readonly MemberIdentity[]): string {
  const size = members.length;
  const tolerated = failureTolerance(size);
  return `${counted(size, "member")} (${members.map(({ memberName }) => memberName).join(", ")}): quorum ${size - tolerated}, tolerates ${counted(tolerated, "failure")}`;
}

/**
 * A warning that an even cluster size tolerates no more failures than one member less; undefined
 * for an odd size.
 */
export function evenSizeWarning(size: number): string | undefined {
  if (size % 2 === 1) return undefined;
  const tolerated = failureTolerance(size);
  return `${size} members tolerate ${counted(tolerated, "failure")}, no more than ${size - 1} would; ${size + 1} tolerate ${tolerated + 1}`;
}

/** An error message if the number of members is out of range; undefined otherwise. */
export const sizeProblem = (size: number): string | undefined =>
  size < 1 || size > MAX_MEMBERS
    ? `expected 1 to ${MAX_MEMBERS} etcd members, got ${size}`
    : undefined;

/** An error message if etcd cannot start with these members; undefined otherwise. */
export function membersProblem(members: readonly MemberIdentity[]): string | undefined {
  const problem = sizeProblem(members.length);
  if (problem) return problem;
  const names = members.map(({ memberName }) => memberName);
  const sockets = members.flatMap((member) => [clientUrl(member), peerUrl(member)]);
  const twice = repeated(names) ?? repeated(sockets);
  return (
    members.map(memberProblem).find(Boolean) ??
    (twice && `two etcd members cannot both be ${twice}`)
  );
}

/** An error message if a member is invalid; undefined otherwise. */
function memberProblem({
  memberName,
  address,
  clientPort = PORTS.etcdClient,
  peerPort = PORTS.etcdPeer,
}: MemberIdentity): string | undefined {
  if (!/^[A-Za-z0-9][A-Za-z0-9-]{0,62}$/.test(memberName)) {
    return `expected an etcd member name of 1 to 63 letters, digits and hyphens, got ${JSON.stringify(memberName)}`;
  }
  if (!isAddress(address))
    return `etcd member ${memberName}: expected an IPv4 address, got ${JSON.stringify(address)}`;
  const port = [clientPort, peerPort].find(
    (each) => !Number.isInteger(each) || each < 1 || each > 65_535,
  );
  return port === undefined
    ? undefined
    : `etcd member ${memberName}: expected a port of 1 to 65535, got ${port}`;
}

/**
 * An error message if members of an archive's version cannot run, or lack the v2 API, which 3.6
 * removed; undefined otherwise.
 */
function versionProblem(version: string, enableV2: boolean): string | undefined {
  if (enableV2) {
    return /^3\.[345]\.\d+$/.test(version)
      ? undefined
      : `expected an etcd version from 3.3 to 3.5, such as 3.5.21: Docker's cluster store needs the v2 API, which 3.6 removed; got ${JSON.stringify(version)}`;
  }
  return /^3\.[3456]\.\d+$/.test(version)
    ? undefined
    : `expected an etcd version from 3.3 to 3.6, such as 3.6.16, for a cluster without the v2 API, got ${JSON.stringify(version)}`;
}

/** An error message if a member's client URL is not safe in an engine flag and a systemd unit. */
export const endpointProblem = (url: string): string | undefined =>
  /^https?:\/\/[\w.-]+:\d{1,5}$/.test(url)
    ? undefined
    : `expected the URL of an etcd member, such as http://192.168.174.141:2379, got ${JSON.stringify(url)}`;

/** Checksums of the releases on GitHub, as several public projects pin them. */
const RELEASES: Readonly<Record<string, Checksums>> = {
  "3.5.21": {
    amd64: "adddda4b06718e68671ffabff2f8cee48488ba61ad82900e639d108f2148501c",
    arm64: "95bf6918623a097c0385b96f139d90248614485e781ec9bee4768dbb6c79c53f",
  },
};

/** The release for hosts without apt. */
const DEFAULT_VERSION = "3.5.21";

/** The distribution's packages etcd-server and etcd-client, installed by apt if missing. */
export interface EtcdPackage {
  /** Selects the packages. */
  readonly kind: "package";
}

/** An etcd release archive, unpacked to `/usr/local/etcd-vVERSION-linux-ARCH`. */
export interface EtcdArchive {
  /** Selects an archive. */
  readonly kind: "archive";
  /**
   * Version of etcd in the archive, from 3.3 to 3.5: Docker's cluster store needs the v2 API, which
   * 3.6 removed. With `enableV2: false` also 3.6.
   */
  readonly version: string;
  /**
   * SHA-256 of the archive for each architecture. A host of another architecture is refused.
   * @default - the release's own, known for 3.5.21
   */
  readonly sha256?: Checksums;
  /**
   * URL of the archive: https, http or file. `{arch}` is replaced with the host's architecture.
   * It may be a secret; one with a login or a query is always treated as a secret.
   * @default - etcd's releases on GitHub
   */
  readonly url?: pulumi.Input<string>;
}

type KnownArchive = pulumi.Unwrap<EtcdArchive>;

/** An archive with its defaults filled in. */
export const etcdArchive = ({ version, url, sha256 }: Omit<KnownArchive, "kind">): Archive => ({
  program: "etcd",
  version,
  url:
    url ??
    `https://github.com/etcd-io/etcd/releases/download/v${version}/etcd-v${version}-linux-{arch}.tar.gz`,
  sha256: sha256 ?? RELEASES[version] ?? {},
});

/** The source of the program, and whether it serves the v2 API, as variables of install.sh. */
export function sourceVariables(
  source: EtcdPackage | KnownArchive | undefined,
  enableV2 = true,
): Record<string, string> {
  const own = { SOURCE: source?.kind ?? "either", V2: enableV2 ? "yes" : "no" };
  if (source?.kind === "package") return own;
  return { ...own, ...archiveVariables(etcdArchive(source ?? { version: DEFAULT_VERSION })) };
}

/** An error message if etcd cannot be installed from this source; undefined otherwise. */
export const sourceProblem = (
  source?: EtcdPackage | KnownArchive,
  enableV2 = true,
): string | undefined =>
  source?.kind === "archive"
    ? (versionProblem(source.version, enableV2) ?? archiveProblem(etcdArchive(source)))
    : undefined;

/** Flags that cannot be set: they identify the cluster, or are separate arguments. */
const OWN_FLAGS =
  /^(name|data-dir|enable-v2|listen-(peer|client)-urls|advertise-client-urls|initial-.*|config-file|discovery.*|(peer-)?(cert|key|trusted-ca)-file|(peer-)?(client-cert-auth|auto-tls)|peer-cert-allowed-cn)$/;

/** An error message if additional etcd flags are invalid; undefined otherwise. */
export function flagsProblem(flags: Readonly<Record<string, string>>): string | undefined {
  for (const [flag, value] of Object.entries(flags)) {
    if (!/^[a-z][a-z0-9-]*$/.test(flag))
      return `expected the name of an etcd flag without leading hyphens, got ${JSON.stringify(flag)}`;
    if (OWN_FLAGS.test(flag))
      return `the etcd flag ${flag} is derived from the members and their certificates and cannot be set`;
    if (!/^[\w.:,=/@+-]+$/.test(value)) {
      return `expected a value of letters, digits and _.:,=/@+- for the etcd flag ${flag}, got ${JSON.stringify(value)}`;
    }
  }
  return undefined;
}

/** etcd's defaults for members that answer each other in a few milliseconds, in milliseconds. */
const HEARTBEAT_MS = 100;
const ELECTION_MS = 1_000;

/**
 * Flags for members whose slowest host is slower by a factor. With the defaults they miss
 * heartbeats and elect a leader again and again, during which nothing is written.
 */
export const timingFlags = (slowness: number): Record<string, string> =>
  slowness === 1
    ? {}
    : {
        "heartbeat-interval": String(Math.round(HEARTBEAT_MS * slowness)),
        "election-timeout": String(Math.round(ELECTION_MS * slowness)),
      };

/** Additional flags for etcd's command line, sorted. */
export const flagList = (flags: Readonly<Record<string, string>>): string =>
  Object.entries(flags)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([flag, value]) => `--${flag}=${value}`)
    .join(" ");
