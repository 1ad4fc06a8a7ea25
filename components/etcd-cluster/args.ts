import type * as pulumi from "@pulumi/pulumi";
import type { After } from "../compat/firstRelease.ts";
import type { Host } from "../host-script/HostScript.ts";
import type { EtcdMemberPlace, EtcdSettings } from "./EtcdMember.ts";

/** An etcd member and the host that it runs on. */
export interface EtcdClusterMember extends EtcdMemberPlace {
  /**
   * Name of the member (etcd's `--name`): letters, digits and hyphens. The name is also part of the
   * member's Pulumi resource name.
   */
  readonly memberName: string;
  /** The host that runs the member. The setup scripts need root on this host. */
  readonly host: Host;
}

export interface EtcdClusterArgs extends EtcdSettings {
  /**
   * The cluster's 1 to 7 members. Changing the list adds, removes or replaces members of the
   * running cluster one at a time, while a quorum stays healthy; the data and the token are kept. A
   * member whose host was lost rejoins if the other members have a quorum. Without a quorum, the
   * update fails and changes nothing (see `continueFrom`). The cluster ends up empty only if Pulumi
   * replaces the disks of all members at once.
   */
  readonly members: readonly EtcdClusterMember[];
  /**
   * Prefix of the cluster's token; a random suffix is appended when the cluster is created.
   * Changing the prefix replaces the cluster with a new, empty cluster. Set `protect: true` on this
   * resource to make the preview refuse that replacement.
   * @default "etcd-cluster"
   */
  readonly tokenPrefix?: pulumi.Input<string>;
  /**
   * Name of the member to recover the cluster from when so many hosts have lost their data that the
   * quorum cannot return. If the update finds no quorum, the named member starts a single-member
   * cluster from its data (etcd's `--force-new-cluster`), and the other members join it. Writes
   * that only the other members had are lost; each member keeps a copy of its old data. The
   * recovery runs once, so remove this argument afterwards.
   * @default - none: an update without a quorum fails
   */
  readonly continueFrom?: string;
  /**
   * How long to wait for all members to connect to each other and elect a leader, in seconds.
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
   * How long certificates are valid, in days, from 1 to 3650. Changing the value renews all
   * certificates.
   * @default 365
   */
  readonly certificateDays?: pulumi.Input<number>;
  /** @internal */
  readonly after?: After;
}
