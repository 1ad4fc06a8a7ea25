import type * as pulumi from "@pulumi/pulumi";
import {
  type Archive,
  archiveProblem,
  archiveVariables,
  type Checksums,
} from "../../internal/util/archives.ts";
import { isAddress } from "../../internal/util/cidr.ts";
import { counted, firstDuplicate } from "../../internal/util/lists.ts";
import { isPort } from "../../internal/util/numbers.ts";
import { PORTS } from "../../internal/util/ports.ts";

/** Name, address and ports of an etcd member. */
export interface MemberIdentity {
  /** Name of the member (etcd's `--name`): letters, digits and hyphens. */
  readonly memberName: string;
  /**
   * IPv4 address at which peers and clients reach the member. The address must be assigned to an
   * interface of the member's host.
   */
  readonly address: string;
  /**
   * TCP port on which the member listens for clients.
   * @default 2379 (IANA's etcd-client)
   */
  readonly clientPort?: number;
  /**
   * TCP port on which the member listens for the other members.
   * @default 2380 (IANA's etcd-server)
   */
  readonly peerPort?: number;
  /**
   * True if peers and clients connect to the member with TLS.
   * @default false
   */
  readonly tls?: boolean;
}

/** A member as the arguments describe it, with the defaults filled in. */
export interface ConfiguredMember extends Required<MemberIdentity> {
  readonly metricsPort: number | undefined;
}

/**
 * The largest cluster size that etcd's FAQ recommends. In a larger cluster, each write waits for
 * more replies.
 */
const MAX_MEMBERS = 7;

const scheme = ({ tls = false }: MemberIdentity): string => (tls ? "https" : "http");
export const clientUrl = (member: MemberIdentity): string =>
  `${scheme(member)}://${member.address}:${member.clientPort ?? PORTS.etcdClient}`;
export const peerUrl = (member: MemberIdentity): string =>
  `${scheme(member)}://${member.address}:${member.peerPort ?? PORTS.etcdPeer}`;
/** Returns the member's client URL on 127.0.0.1, for clients on the member's own host. */
export const loopbackClientUrl = (member: MemberIdentity): string =>
  clientUrl({ ...member, address: "127.0.0.1" });

/** Returns `ADDRESS:PORT` of the member's metrics, or undefined without a `metricsPort`. */
export const metricsTarget = ({
  address,
  metricsPort,
}: Pick<ConfiguredMember, "address" | "metricsPort">): string | undefined =>
  metricsPort === undefined ? undefined : `${address}:${metricsPort}`;

/** Returns the value of etcd's `--initial-cluster`, with the members in the given order. */
export const initialCluster = (members: readonly MemberIdentity[]): string =>
  members.map((member) => `${member.memberName}=${peerUrl(member)}`).join(",");

/** Formats a member as one line of the scripts' variable PEERS: name, client URL and peer URL. */
export const memberLine = (member: MemberIdentity): string =>
  `${member.memberName} ${clientUrl(member)} ${peerUrl(member)}`;

/** Returns how many members of a cluster of `size` can fail while a quorum, ⌊size/2⌋+1, remains. */
export const failureTolerance = (size: number): number => size - (Math.floor(size / 2) + 1);

/** Returns a readable summary of a cluster's members, quorum size and failure tolerance. */
export function quorumText(members: readonly MemberIdentity[]): string {
  const size = members.length;
  const tolerated = failureTolerance(size);
  const names = members.map(({ memberName }) => memberName).join(", ");
  return (
    `${counted(size, "member")} (${names}): ` +
    `quorum ${size - tolerated}, tolerates ${counted(tolerated, "failure")}`
  );
}

/**
 * Returns a warning if the cluster size is even, because such a cluster tolerates no more failures
 * than a cluster with one member fewer.
 */
export function evenSizeWarning(size: number): string | undefined {
  if (size % 2 === 1) return undefined;
  const tolerated = failureTolerance(size);
  return (
    `${size} members tolerate ${counted(tolerated, "failure")}, ` +
    `the same as an etcd cluster of ${size - 1}. ` +
    `Use ${size + 1} members to tolerate ${counted(tolerated + 1, "failure")}`
  );
}

export const etcdClusterSizeProblem = (size: number): string | undefined =>
  size < 1 || size > MAX_MEMBERS
    ? `expected 1 to ${MAX_MEMBERS} etcd members, got ${size}`
    : undefined;

export function membersProblem(members: readonly ConfiguredMember[]): string | undefined {
  const problem = etcdClusterSizeProblem(members.length);
  if (problem) return problem;
  const names = members.map(({ memberName }) => memberName);
  const sockets = members.flatMap((member) =>
    portsOf(member).map((port) => `${member.address}:${port}`),
  );
  const name = firstDuplicate(names);
  const socket = firstDuplicate(sockets);
  return (
    members.map(memberProblem).find(Boolean) ??
    (name && `two etcd members cannot both be ${name}`) ??
    (socket && `etcd cannot listen twice on ${socket}; choose another port`)
  );
}

const portsOf = ({ clientPort, peerPort, metricsPort }: ConfiguredMember): number[] =>
  [clientPort, peerPort, metricsPort].filter((port) => port !== undefined);

function memberProblem(member: ConfiguredMember): string | undefined {
  const { memberName, address } = member;
  if (!/^[A-Za-z0-9][A-Za-z0-9-]{0,62}$/.test(memberName)) {
    return (
      "expected an etcd member name of 1 to 63 letters, digits and hyphens, " +
      `got ${JSON.stringify(memberName)}`
    );
  }
  if (!isAddress(address))
    return `etcd member ${memberName}: expected an IPv4 address, got ${JSON.stringify(address)}`;
  const port = portsOf(member).find((each) => !isPort(each));
  return port === undefined
    ? undefined
    : `etcd member ${memberName}: expected a port of 1 to 65535, got ${port}`;
}

/**
 * Returns an error message if the etcd version is unsupported, or if `enableV2` is set and the
 * version lacks the v2 API, which 3.6 removed.
 */
function versionProblem(version: string, enableV2: boolean): string | undefined {
  if (enableV2) {
    return /^3\.[345]\.\d+$/.test(version)
      ? undefined
      : `expected an etcd version from 3.3 to 3.5, such as ${DEFAULT_VERSION}: ` +
          "Docker's cluster store needs the v2 API, which 3.6 removed; " +
          `got ${JSON.stringify(version)}`;
  }
  return /^3\.[3456]\.\d+$/.test(version)
    ? undefined
    : "expected an etcd version from 3.3 to 3.6, such as 3.6.18, " +
        `for a cluster without the v2 API, got ${JSON.stringify(version)}`;
}

/**
 * Returns an error message unless `url` is a plain etcd client URL that is safe to put in a dockerd
 * flag and a systemd unit.
 */
export const endpointProblem = (url: string): string | undefined =>
  /^https?:\/\/[\w.-]+:\d{1,5}$/.test(url)
    ? undefined
    : "expected the URL of an etcd member, such as http://192.168.174.141:2379, " +
      `got ${JSON.stringify(url)}`;

/**
 * SHA-256 checksums of etcd's release archives on GitHub. Kubespray publishes these values, in
 * roles/kubespray_defaults/vars/main/checksums.yml.
 */
const RELEASES: Readonly<Record<string, Checksums>> = {
  "3.5.21": {
    amd64: "adddda4b06718e68671ffabff2f8cee48488ba61ad82900e639d108f2148501c",
    arm64: "95bf6918623a097c0385b96f139d90248614485e781ec9bee4768dbb6c79c53f",
  },
  "3.5.37": {
    amd64: "0efac60d0d5546b1745a52856fd7d3317b1485a2b5f4abbed0f45a2d39cd8974",
    arm64: "36cb9db788a32623dcdd2695d2f69eed46ea308907e00d37fe057710bf841aa0",
  },
};

/** The etcd version whose archive is installed by default on hosts without apt. */
export const DEFAULT_VERSION = "3.5.37";

/** The distribution's packages etcd-server and etcd-client, installed by apt if missing. */
export interface EtcdPackage {
  /** Selects the distribution's packages as the source of etcd. */
  readonly kind: "package";
}

/** An etcd release archive, unpacked to `/usr/local/etcd-vVERSION-linux-ARCH`. */
export interface EtcdArchive {
  /** Selects a release archive as the source of etcd. */
  readonly kind: "archive";
  /**
   * Version of etcd in the archive, from 3.3 to 3.5: Docker's cluster store needs the v2 API, which
   * 3.6 removed. With `enableV2: false`, 3.6 is allowed too.
   */
  readonly version: string;
  /**
   * SHA-256 of the archive for each architecture. A host whose architecture has no checksum is
   * refused.
   * @default - built-in checksums, available for 3.5.21 and 3.5.37
   */
  readonly sha256?: Checksums;
  /**
   * URL of the archive: https, http or file. `{arch}` is replaced with the host's architecture. The
   * URL may be a secret, and is always treated as a secret if it contains credentials or a query
   * string.
   * @default - etcd's releases on GitHub
   */
  readonly url?: pulumi.Input<string>;
}

type KnownArchive = pulumi.Unwrap<EtcdArchive>;

/** Returns the description of an etcd archive, with the default URL and checksums filled in. */
export const etcdArchive = ({ version, url, sha256 }: Omit<KnownArchive, "kind">): Archive => ({
  program: "etcd",
  version,
  url:
    url ??
    `https://github.com/etcd-io/etcd/releases/download/v${version}/etcd-v${version}-linux-{arch}.tar.gz`,
  sha256: sha256 ?? RELEASES[version] ?? {},
});

/**
 * Returns the variables that tell install.sh where to get etcd and whether the v2 API is needed.
 */
export function sourceVariables(
  source: EtcdPackage | KnownArchive | undefined,
  enableV2 = true,
): Record<string, string> {
  const common = { SOURCE: source?.kind ?? "either", V2: enableV2 ? "yes" : "no" };
  if (source?.kind === "package") return common;
  const archive = etcdArchive(source ?? { version: DEFAULT_VERSION });
  return { ...common, ...archiveVariables(archive) };
}

export const sourceProblem = (
  source?: EtcdPackage | KnownArchive,
  enableV2 = true,
): string | undefined =>
  source?.kind === "archive"
    ? (versionProblem(source.version, enableV2) ?? archiveProblem(etcdArchive(source)))
    : undefined;

/** Returns the `tokenPrefix` from which creation.sh has made a cluster's token. */
export const prefixOfToken = (token: string): string => token.replace(/-[0-9a-f]{12}$/, "");
