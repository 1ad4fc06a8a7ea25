import * as pulumi from "@pulumi/pulumi";
import { type Host, HostScript } from "../host-script/HostScript.ts";
import { childOptions, componentOptions } from "../lib/pulumi/childOptions.ts";
import type { IssuedCertificate } from "./certificates.ts";
import type { Roster } from "./rosterRules.ts";
import {
  type EtcdArchive,
  type EtcdPackage,
  flagList,
  type MemberIdentity,
  memberLine,
} from "./settings.ts";

/** Settings of a member that do not identify its cluster. */
export interface EtcdSettings {
  /**
   * Source of the program. Changing the version upgrades the members of a running cluster, one
   * after the other: by one minor version at a time, and never to an older one.
   * @default - the distribution's package; on a host without apt the archive of 3.5.21
   */
  readonly source?: EtcdPackage | EtcdArchive;
  /**
   * Whether the members serve the v2 API too (`--enable-v2` of etcd), which Docker's cluster store
   * needs and etcd 3.6 no longer has.
   * @default true
   */
  readonly enableV2?: boolean;
  /**
   * How the member runs: as a systemd unit, or unsupervised with `nohup etcd … &`. With `nohup` it
   * runs as root, and stops at a crash or a reboot.
   * @default "systemd"
   */
  readonly supervisor?: "systemd" | "nohup";
  /**
   * Additional etcd flags, without the hyphens, for example `{ "snapshot-count": "5000" }`. A
   * change restarts the members; they keep their data.
   * @default - none; in a cluster with a slow host (`slowness`) its factor times 100 ms as
   * `heartbeat-interval`, and times 1000 ms as `election-timeout`
   */
  readonly flags?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Owner mark, as `project/stack`, written into its unit and next to its data.
   * @default - no mark
   */
  readonly owner?: pulumi.Input<string>;
}

/** A member's name, address and ports. */
export interface EtcdMemberPlace {
  /** Name of the member, `--name` of etcd: letters, digits and hyphens. */
  readonly memberName: pulumi.Input<string>;
  /**
   * IPv4 address at which peers and clients reach it. One of the host's interfaces must have it.
   */
  readonly address: pulumi.Input<string>;
  /**
   * TCP port for clients.
   * @default 2379 (IANA's etcd-client)
   */
  readonly clientPort?: pulumi.Input<number>;
  /**
   * TCP port for peers, the other members.
   * @default 2380 (IANA's etcd-server)
   */
  readonly peerPort?: pulumi.Input<number>;
}

/** A member with valid settings: {@link EtcdCluster} checks them for all. */
export interface EtcdMemberArgs extends Omit<EtcdSettings, "source" | "enableV2"> {
  readonly host: Host;
  /** The variables of install.sh. */
  readonly installation: Readonly<Record<string, pulumi.Input<string>>>;
  readonly member: pulumi.Output<Required<MemberIdentity>>;
  /** The cluster's token, `--initial-cluster-token` of etcd. A change replaces the member. */
  readonly token: pulumi.Output<string>;
  /**
   * All members as comma-separated `NAME=PEER_URL`, `--initial-cluster` of etcd. Only a member
   * without data reads it: a change of it neither restarts nor replaces the member.
   */
  readonly initialCluster: pulumi.Output<string>;
  /**
   * Members that the cluster has or had, which a member without data asks for the running cluster
   * to join.
   */
  readonly peers: pulumi.Output<readonly MemberIdentity[]>;
  /**
   * Whether the cluster may be alive. A member without data then never starts another one: without
   * an answer from a quorum its creation fails.
   */
  readonly exists: pulumi.Output<Roster["exists"]>;
  /**
   * Whether the cluster has had a quorum since `exists` was decided, which then no longer counts.
   */
  readonly hasExisted: pulumi.Output<boolean>;
  /**
   * After the loss of so many members that no quorum can come back: the name of the member that
   * goes on without the others, and an id for the incident; empty if there was none. That member
   * starts a single-member cluster from its data, once for each id (`--force-new-cluster` of etcd);
   * a copy of the data stays beside it. The others join it.
   */
  readonly alone: pulumi.Output<string>;
  /**
   * Its certificate for servers and clients, and the CAs that it demands of both; undefined without
   * TLS.
   */
  readonly issued: IssuedCertificate | undefined;
}

/**
 * One member of an etcd cluster. A member of a new cluster waits for the others, so all must be
 * created at the same time. If the cluster is alive, the member joins it. Deleting the member makes
 * it leave its cluster and deletes its data; changing its settings, program or supervisor keeps it.
 * Members of a running cluster are changed one after the other.
 */
export class EtcdMember extends pulumi.ComponentResource {
  /**
   * Name, version and a hash of the running configuration. Known once the member listens for its
   * peers.
   */
  readonly started: pulumi.Output<string>;
  /** Changes when the member is repaired. */
  readonly repairs: Promise<number>;

  constructor(name: string, args: EtcdMemberArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:EtcdMember", name, {}, componentOptions(opts));
    const { member, issued } = args;

    const script = new HostScript(
      name,
      {
        host: args.host,
        script: new URL("member.sh", import.meta.url),
        variables: {
          NAME: member.memberName,
          ADDRESS: member.address,
          CLIENT_PORT: member.clientPort.apply(String),
          PEER_PORT: member.peerPort.apply(String),
          TOKEN: args.token,
          MEMBERS: args.initialCluster,
          PEERS: pulumi
            .all([member, args.peers])
            .apply(([own, peers]) => memberLines([own, ...peers])),
          EXISTS: args.exists,
          ALONE: args.alone,
          FLAGS: pulumi.output(args.flags ?? {}).apply(flagList),
          SUPERVISOR: args.supervisor ?? "systemd",
          OWNER: args.owner ?? "",
          CA: issued?.caCertificate ?? "",
          CERTIFICATE: issued?.certificate ?? "",
          KEY: issued?.key ?? "",
          ...args.installation,
        },
        identity: ["NAME", "TOKEN"],
        hasExisted: args.hasExisted,
        timeoutSec: TURNS_SEC,
        expected: "[A-Za-z0-9-]+: etcd 3[.0-9]+, configuration [0-9a-f]{12}",
      },
      childOptions(opts, { parent: this }),
    );

    // The key or a secret URL makes the whole script secret, but its output is not.
    this.started = pulumi.unsecret(script.stdout);
    this.repairs = script.repairs;
    this.registerOutputs({ started: this.started });
  }
}

/** Time limit for a member, which waits for its turn while others are changed, in seconds. */
const TURNS_SEC = 600;

/** Lines for cluster.sh, each once. */
const memberLines = (members: readonly MemberIdentity[]): string =>
  [...new Set(members.map(memberLine))].join("\n");
