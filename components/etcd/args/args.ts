import type * as pulumi from "@pulumi/pulumi";
import type { Host, SshHost } from "../../host/HostScript.ts";
import type { EtcdClient } from "./clients.ts";
import type { EtcdArchive, EtcdPackage } from "./settings.ts";

/** Settings of etcd members that can be changed without replacing the cluster. */
export interface EtcdSettings {
  /**
   * Where to install etcd from. Changing the version upgrades the members of a running cluster one
   * at a time. An upgrade cannot skip a minor version, and a downgrade to an older minor version is
   * refused.
   * @default - the distribution's package; on a host without apt, and for a new cluster whose `clients`
   * have prefixes, the archive of 3.5.37
   */
  readonly source?: EtcdPackage | EtcdArchive;
  /**
   * True if the members also serve the v2 API (etcd's `--enable-v2`). Docker's cluster store needs
   * this API, which etcd 3.6 removed.
   * @default true
   */
  readonly enableV2?: boolean;
  /**
   * How each member runs: as a systemd unit, or unsupervised with `nohup etcd … &`. With `nohup`,
   * etcd runs as root and is not restarted after a crash or a reboot.
   * @default "systemd"
   */
  readonly supervisor?: "systemd" | "nohup";
  /**
   * Additional etcd flags, without the leading hyphens, for example `{ "snapshot-count": "5000" }`.
   * Changing the flags restarts the members, which keep their data. A flag that endangers the data
   * or hides it from dockernet, such as `force-new-cluster`, `wal-dir` or `unsafe-no-fsync`, is
   * refused; a cluster that already has such a flag gets a warning.
   * @default - none; if a host has a `slowness` factor, `heartbeat-interval` is 100 ms and
   * `election-timeout` is 1000 ms, each multiplied by the largest factor
   */
  readonly flags?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Owner mark, as `project/stack`, written into each member's systemd unit and next to the
   * member's data.
   * @default - no mark
   */
  readonly owner?: pulumi.Input<string>;
}

/** An etcd member's name, address and ports. */
export interface EtcdMemberPlace {
  /** Name of the member (etcd's `--name`): letters, digits and hyphens. */
  readonly memberName: pulumi.Input<string>;
  /**
   * IPv4 address at which peers and clients reach the member. The address must be assigned to an
   * interface of the member's host.
   */
  readonly address: pulumi.Input<string>;
  /**
   * TCP port on which the member listens for clients.
   * @default 2379 (IANA's etcd-client)
   */
  readonly clientPort?: pulumi.Input<number>;
  /**
   * TCP port on which the member listens for the other members.
   * @default 2380 (IANA's etcd-server)
   */
  readonly peerPort?: pulumi.Input<number>;
}

/** An etcd member and the host that it runs on. */
export interface EtcdClusterMember extends EtcdMemberPlace {
  /**
   * Name of the member (etcd's `--name`): letters, digits and hyphens. The name is also part of the
   * member's Pulumi resource name.
   */
  readonly memberName: string;
  /** The host that runs the member. The setup scripts need root on this host. */
  readonly host: Host;
  /**
   * TCP port of this member's metrics, for members that share an address.
   * @default - the cluster's `metricsPort`
   */
  readonly metricsPort?: pulumi.Input<number>;
}

export interface EtcdClusterArgs extends EtcdSettings {
  /**
   * The cluster's 1 to 7 members. Changing the list adds, removes or replaces members of the
   * running cluster one at a time, while a quorum stays healthy; the data and the token are kept. A
   * member whose host was lost rejoins after `dockernet recover --lost`, if the other members have
   * a quorum. Without a quorum, the update fails and changes nothing (see `continueFrom`). The
   * cluster ends up empty only if Pulumi replaces the disks of all members at once.
   */
  readonly members: readonly EtcdClusterMember[];
  /**
   * Prefix of the cluster's token; a random suffix is appended when the cluster is created.
   * Changing the prefix replaces the cluster with a new, empty cluster, so the preview and `up` fail
   * until the setting `dockernet:discardData` accepts the loss of the keys.
   * @default "etcd-cluster"
   */
  readonly tokenPrefix?: pulumi.Input<string>;
  /**
   * Name of the member whose data goes on, if the quorum cannot return, the cluster has split, or
   * the members hold different data. Members with other data keep a copy of their data, and join
   * anew; writes that only they had are lost. Unless a quorum shares its data, the named member
   * first restarts as a single-member cluster (etcd's `--force-new-cluster`). The choice acts once,
   * so remove this argument afterwards.
   * @default - none: such an update fails, and changes no data
   */
  readonly continueFrom?: string;
  /**
   * How long to wait for all members to connect to each other and elect a leader, in seconds. A
   * longer `election-timeout` in `flags` adds four times the difference.
   * @default 60
   */
  readonly quorumTimeoutSec?: number;
  /**
   * True if members and clients must use TLS. The certificates come from a CA for this cluster
   * alone, which openssl creates on the host that runs Pulumi. Clients need the outputs
   * `caCertificate`, `clientCertificate` and `clientKey`. TLS cannot be turned on or off in a
   * running cluster: such an update fails before changing any host. No certificate is issued if a
   * host's clock is so far off that the host would reject it. Certificates that are not yet valid
   * according to every clock are replaced.
   * @default true
   */
  readonly tls?: boolean;
  /**
   * An arbitrary label for the current certificates. Changing the label renews the CA and all
   * certificates, one member at a time, while the cluster keeps serving.
   * @default ""
   */
  readonly rotation?: pulumi.Input<string>;
  /**
   * How long certificates are valid, in days, from 1 to 3650. Another value renews all certificates.
   * `up` also renews the certificates in the last third of their life, unless it follows a saved
   * plan. A renewal keeps the CA, and restarts the members one at a time.
   * @default - 3650 for new certificates; existing certificates stay until they are due
   */
  readonly certificateDays?: pulumi.Input<number>;
  /**
   * How long etcd keeps the old revisions of v3 keys: a whole number of seconds, minutes or hours,
   * such as `30m` or `72h`, or `off` to keep them all. A change restarts the members one at a time.
   * Refused together with `auto-compaction-…` in `flags`. A cluster whose default is `off` needs this
   * argument once its database has half of its quota.
   * @default - `1h`, or `off` for a cluster that is older than this argument. If the
   * cluster has ever been set to keep more, the longest such time; `auto-compaction-…` in `flags`
   * counts as `off`
   */
  readonly compaction?: pulumi.Input<string>;
  /**
   * TCP port at which each member serves `/metrics` and `/health` on its own address, over plain
   * HTTP and without a client certificate. A change restarts the members one at a time. Refused
   * together with `listen-metrics-urls` in `flags`.
   * @default - none: only the client port serves the metrics
   */
  readonly metricsPort?: pulumi.Input<number>;
  /**
   * The clients that each get a certificate in `clientCredentials`. Needs `tls`. A plain name may
   * use every v3 key. Once a client has `prefixes`, `up` turns etcd's authentication on, keeps the
   * clients' users and roles as declared, and revokes a client that you remove. Prefixes need etcd
   * 3.5.37 or 3.6.18, and clients that use gRPC. A change restarts no member.
   * Removing a name that nothing revokes is refused. The v2 API ignores the roles of v3, so the first
   * client closes that API to all certificates but the members' and `clientCertificate`.
   * @default - none
   */
  readonly clients?: readonly (string | EtcdClient)[];
}

export interface EtcdOfHostsArgs
  extends Omit<EtcdClusterArgs, "members">,
    Pick<EtcdMemberPlace, "clientPort" | "peerPort"> {
  /**
   * The hosts of the members, by the member's name. Each member listens on the `privateAddress` of
   * its host, or else on its SSH address. A change acts as a change of `members`.
   */
  readonly hosts: Readonly<Record<string, SshHost>>;
  /**
   * The beginning of each member's name, such as `dev-`. Clusters that share a host need their own
   * names and ports. A new prefix renames every member, so choose it before the first `up`.
   * @default - none
   */
  readonly memberPrefix?: string;
}
