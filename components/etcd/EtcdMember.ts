import * as pulumi from "@pulumi/pulumi";
import { lastRunOf } from "../host/access/lastRun.ts";
import { awaitAddresses } from "../host/access/lateAddresses.ts";
import { type Host, HostScript } from "../host/HostScript.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { labRecoverCommand, restoreCommand } from "../internal/pulumi/commandLines.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { logWarning } from "../internal/pulumi/log.ts";
import { stackOwner } from "../internal/pulumi/ownLabels.ts";
import { readFacts } from "../internal/shell/facts.ts";
import { EtcdMemberRecord } from "../internal/state/records/etcd.ts";
import { OwnerRecord } from "../internal/state/records/script.ts";
import type { EtcdMemberPlace, EtcdSettings } from "./args/args.ts";
import { type ConfiguredMember, type MemberIdentity, memberLine } from "./args/settings.ts";
import type { IssuedCertificate } from "./certificates/certificates.ts";
import { describeMemberChange, type Foresight } from "./members/changes.ts";
import type { Roster } from "./members/rosterRules.ts";

export type { EtcdMemberPlace, EtcdSettings };

/** Arguments of an etcd member. {@link EtcdCluster} has already validated the values. */
export interface EtcdMemberArgs extends Omit<EtcdSettings, "source" | "enableV2"> {
  readonly host: Host;
  /** The variables that tell install.sh which etcd to install. */
  readonly installation: Readonly<Record<string, pulumi.Input<string>>>;
  /** A plain value, because a new name replaces the member, and `member` waits for all hosts. */
  readonly memberName: string;
  readonly member: pulumi.Output<ConfiguredMember>;
  /**
   * The cluster's token (etcd's `--initial-cluster-token`). Changing the token replaces the member.
   */
  readonly token: pulumi.Output<string>;
  /**
   * All members as comma-separated `NAME=PEER_URL` (etcd's `--initial-cluster`). Only a member
   * without data uses this list, so changing the list neither restarts nor replaces the member.
   */
  readonly initialCluster: pulumi.Output<string>;
  /**
   * The cluster's current and former members. A member without data contacts these peers to find
   * the running cluster and join it.
   */
  readonly peers: pulumi.Output<readonly MemberIdentity[]>;
  /**
   * `yes` if the cluster may already be running. A member without data then never bootstraps a
   * second cluster: creating the member fails unless a quorum responds.
   */
  readonly exists: pulumi.Output<Roster["exists"]>;
  /**
   * True if the etcd cluster has had a quorum since `exists` (whether the cluster may already be
   * running) was computed. The member then ignores `exists` and never bootstraps a new cluster.
   */
  readonly hasExisted: pulumi.Output<boolean>;
  /**
   * `MEMBER INCIDENT_ID` if so many members were lost that the quorum cannot return; otherwise
   * empty. Once per incident id, the named member backs up its data and restarts as a single-member
   * cluster (etcd's `--force-new-cluster`). The other members then join that cluster.
   */
  readonly recovery: pulumi.Output<string>;
  /** The member in `recovery` if the user has chosen that member, otherwise empty. */
  readonly chosen: pulumi.Output<string>;
  /** The members whose scripts must end before this member's script begins. */
  readonly startsAfter: pulumi.Output<pulumi.Resource[]> | undefined;
  /** etcd's election timeout in whole seconds, with which the script's time limits grow. */
  readonly slowness: pulumi.Output<string>;
  /**
   * The certificate that the member uses as both server and client, with the CAs that the member
   * trusts for peers and clients. Undefined without TLS.
   */
  readonly issued: IssuedCertificate | undefined;
  readonly foresee: () => Promise<Foresight>;
}

/**
 * One member of an etcd cluster. The members of a new cluster wait for each other, so all must be
 * created at the same time. If the cluster is already running, the member joins it. Deleting this
 * resource removes the member from the cluster and deletes the member's data. Changing the
 * settings, the etcd version or the supervisor keeps the data. Members of a running cluster are
 * changed one at a time.
 */
export class EtcdMember extends pulumi.ComponentResource {
  /**
   * The member's name, etcd version and configuration hash. Resolves once the member listens on its
   * peer port.
   */
  readonly started: pulumi.Output<string>;
  /** A counter that changes each time the member is repaired, so that quorum.sh runs again. */
  readonly repairs: Promise<number>;

  constructor(name: string, args: EtcdMemberArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:EtcdMember", name, {}, componentOptions(opts));
    const { host, member, issued } = args;
    const record = EtcdMemberRecord.write({
      memberName: args.memberName,
      token: args.token,
      address: gated(member.address, awaitAddresses(host, [member.address])),
      peerPort: member.peerPort,
      clientPort: member.clientPort,
      flags: pulumi.output(args.flags ?? {}),
      ca: issued?.caCertificate ?? "",
      disk: host.kind === "ssh" ? host.disk : undefined,
    });

    const script = new HostScript(
      name,
      {
        host,
        script: new URL("scripts/member.sh", import.meta.url),
        variables: {
          ...record,
          METRICS_PORT: member.apply(({ metricsPort }) => String(metricsPort ?? "")),
          MEMBERS: args.initialCluster,
          PEERS: pulumi
            .all([member, args.peers])
            .apply(([own, peers]) => memberLines([own, ...peers])),
          EXISTS: args.exists,
          ALONE: args.recovery,
          CHOSEN: args.chosen,
          SLOWNESS: args.slowness,
          SUPERVISOR: args.supervisor ?? "systemd",
          ...OwnerRecord.write({ owner: args.owner ?? "" }),
          STACK: stackOwner(),
          LAB_RECOVER: labRecoverCommand(),
          RESTORE: restoreCommand(),
          CERTIFICATE: issued?.certificate ?? "",
          KEY: issued?.key ?? "",
          ...args.installation,
        },
        identity: EtcdMemberRecord.variables("memberName", "token"),
        isOutsideEngine: true,
        hasExisted: args.hasExisted,
        timeoutSec: MEMBER_TIMEOUT_SEC,
        expected: "[A-Za-z0-9-]+: etcd 3[.0-9]+, configuration [0-9a-f]{12}|copy /.+",
        describeChange: async (change) => describeMemberChange(change, await args.foresee()),
      },
      childOptions(opts, { parent: this, dependsOn: args.startsAfter }),
    );

    // Pulumi marks the output of member.sh as secret if an input is secret, such as the member's
    // TLS key or the archive's URL. The output itself contains no secret.
    const lastRun = lastRunOf(name, host, this);
    this.started = pulumi.unsecret(script.stdout).apply(async (printed) => {
      const known = copiesIn((await lastRun)?.output ?? "");
      for (const folder of copiesIn(printed).filter((each) => !known.includes(each)))
        await logWarning(copyNotice(args.memberName, folder), this);
      return printed.replace(/\n.*/s, "");
    });
    this.repairs = script.repairs;
    this.registerOutputs({ started: this.started });
  }
}

/**
 * Timeout of member.sh, in seconds, including the waits for apt's lock, and for the cluster lock
 * while other members are changed.
 */
const MEMBER_TIMEOUT_SEC = 1800;

const copiesIn = (printed: string): readonly string[] => readFacts(printed).all("copy");

const copyNotice = (memberName: string, folder: string): string =>
  `etcd member ${memberName}: ${folder} on the member's host has a copy of its former data. ` +
  "Delete the copy when you no longer need it; removing the member deletes the copy too";

/** Returns the variable PEERS for cluster.sh: one line per member, without duplicates. */
const memberLines = (members: readonly MemberIdentity[]): string =>
  [...new Set(members.map(memberLine))].join("\n");
