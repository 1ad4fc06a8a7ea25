import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { type After, firstReleaseEtcdToken, withAfter } from "../compat/firstRelease.ts";
import { type Host, HostScript } from "../host-script/HostScript.ts";
import { isGone } from "../host-script/host.ts";
import { checked } from "../lib/pulumi/checked.ts";
import { childOptions, componentOptions } from "../lib/pulumi/childOptions.ts";
import { gatedExceptInPreview } from "../lib/pulumi/gated.ts";
import { recordedAs, recordedOfType } from "../lib/pulumi/recorded.ts";
import { urlVariable } from "../lib/pulumi/urlVariable.ts";
import { PORTS } from "../lib/util/ports.ts";
import { certificatesProblem, issueCertificates } from "./certificates.ts";
import { EtcdMember, type EtcdMemberPlace, type EtcdSettings } from "./EtcdMember.ts";
import { readHostClocks } from "./hostClocks.ts";
import { recordEtcdRoster } from "./roster.ts";
import { type RosterMember, readRoster } from "./rosterRules.ts";
import {
  clientUrl,
  etcdClusterSizeProblem,
  evenSizeWarning,
  flagsProblem,
  initialCluster,
  type MemberIdentity,
  memberLine,
  membersProblem,
  peerUrl,
  quorumText,
  sourceProblem,
  sourceVariables,
  timingFlags,
} from "./settings.ts";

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

/**
 * An etcd cluster. Unless `enableV2` is false, the cluster serves the v2 API that Docker's cluster
 * store needs. Unless `tls` is false, members and clients use TLS.
 *
 * All members of a new cluster start at the same time. In a running cluster, members are added,
 * changed and removed one at a time, and the preview shows how the change affects the quorum.
 * Changing to an even number of members causes a warning, because such a cluster tolerates no more
 * failures than a cluster with one member fewer.
 *
 * @example
 * ```ts
 * import { EtcdCluster } from "dockernet";
 *
 * const member = (memberName: string, address: string, hostKey: string) =>
 *   ({ memberName, address, host: { kind: "ssh", connection: { host: address, hostKey } } }) as const;
 * export const { clientUrls } = new EtcdCluster("etcd", {
 *   members: [member("node1", "10.0.0.11", "ssh-ed25519 AAAA…"), member("node2", "10.0.0.12", "ssh-ed25519 AAAA…")],
 * });
 * ```
 */
export class EtcdCluster extends pulumi.ComponentResource {
  /** Client URL of each member, by member name. Resolves once every member has a quorum. */
  readonly clientUrls: pulumi.Output<Record<string, string>>;
  /** @internal */
  get endpoints(): EtcdCluster["clientUrls"] {
    return this.clientUrls;
  }
  /** Peer URL of each member, by member name. Resolves once every member has a quorum. */
  readonly peerUrls: pulumi.Output<Record<string, string>>;
  /**
   * A readable summary of the members, the quorum size and the number of failures that the cluster
   * tolerates. The value is known during a preview, so export it from the stack to see the effect
   * of changing `members`.
   */
  readonly quorum: pulumi.Output<string>;
  /**
   * The cluster's CA certificates, as concatenated PEM; empty without TLS. Resolves once every
   * member has a quorum.
   */
  readonly caCertificate: pulumi.Output<string>;
  /** The certificate that etcd clients authenticate with, in PEM; empty without TLS. */
  readonly clientCertificate: pulumi.Output<string>;
  /** The private key of `clientCertificate`, in PEM; a secret. Empty without TLS. */
  readonly clientKey: pulumi.Output<string>;
  /**
   * The cluster's token, which is unique even among clusters with the same members. Adding or
   * removing members does not change the token.
   */
  readonly token: pulumi.Output<string>;

  constructor(name: string, args: EtcdClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:EtcdCluster", name, {}, componentOptions(opts));
    opts = withAfter(opts, args.after);
    const {
      members,
      quorumTimeoutSec = 60,
      tokenPrefix = "etcd-cluster",
      tls = true,
      ...others
    } = args;
    const {
      rotation = "",
      certificateDays: days = 365,
      continueFrom = "",
      source,
      enableV2,
      ...settings
    } = others;
    // The archive's URL is the only part of `source` that may be a Pulumi output. Split the URL
    // off, so that the rest can be validated synchronously.
    const release = source?.kind === "archive" ? { ...source, url: undefined } : source;
    const url = source?.kind === "archive" ? source.url : undefined;
    const [first] = members;
    const problem =
      etcdClusterSizeProblem(members.length) ??
      sourceProblem(release, enableV2) ??
      survivorProblem(continueFrom, members);
    if (problem || !first)
      throw new pulumi.ResourceError(problem ?? "expected at least one member", this, true);
    const known = checked(
      this,
      members.map((member) => placeOf(member, tls)),
      membersProblem,
    );
    const validity = checked(this, { rotation, days }, certificatesProblem);
    const ownFlags = checked(this, args.flags ?? {}, flagsProblem);
    const prefix = checked(this, tokenPrefix, prefixProblem);
    const installation = {
      ...sourceVariables(release, enableV2),
      ...urlVariable(this, "etcd", url),
    };

    const token = this.createToken(name, prefix, opts);
    const childOpts = childOptions(opts, { parent: this });
    const certificates = tls
      ? issueCertificates(
          `${name}-certificates`,
          {
            members: known,
            token,
            rotation: validity.rotation,
            days: validity.days,
            readClocks: () => readHostClocks(members, this),
          },
          childOpts,
        )
      : undefined;
    const rosterText = recordEtcdRoster(
      name,
      pulumi.output({ members: withHosts(known, members), token, continueFrom }),
      childOpts,
    );
    const roster = rosterText.apply(readRoster);
    const ROSTER = rosterText.apply(digestOf);
    const hasExisted = ROSTER.apply(hasHadQuorum);
    // No scripts run on a host that is permanently gone, so do not wait for that host's member.
    const alive = members.filter(({ host }) => !isGone(host));
    const wanted = known.apply((all) =>
      all.filter((_, index) => alive.length === 0 || alive.includes(members[index] ?? first)),
    );
    const peers = pulumi.all([known, roster]).apply(([all, { former }]) => [...all, ...former]);
    const exists = roster.apply((each) => each.exists);
    const alone = roster.apply((each) => each.alone);
    // etcd's tuning guide requires the same timeouts on all members, so the slowest host decides.
    const flags = pulumi
      .all([
        ownFlags,
        pulumi.all(members.map(({ host }) => (host.kind === "ssh" && host.slowness) || 1)),
      ])
      .apply(([own, factors]) => ({ ...timingFlags(Math.max(...factors)), ...own }));
    const started = members.map(
      ({ memberName, host }, index) =>
        new EtcdMember(
          `${name}-${memberName}`,
          {
            ...settings,
            host,
            installation,
            member: known.apply((all) => all[index] as Required<MemberIdentity>),
            issued: certificates?.memberOf(memberName),
            flags,
            token,
            initialCluster: wanted.apply(initialCluster),
            peers,
            exists,
            hasExisted,
            alone,
          },
          childOptions(opts, { parent: this }),
        ),
    );
    const quorum = new HostScript(
      `${name}-quorum`,
      {
        host: (alive[0] ?? first).host,
        script: new URL("quorum.sh", import.meta.url),
        variables: {
          NAME: (alive[0] ?? first).memberName,
          PEERS: wanted.apply((all) => all.map(memberLine).join("\n")),
          TOKEN: token,
          SUPERVISOR: settings.supervisor ?? "systemd",
          OWNER: settings.owner ?? "",
          ROSTER,
          TIMEOUT: String(quorumTimeoutSec),
          STARTED: pulumi
            .all(started.map((member) => member.started))
            .apply((lines) => lines.join("")),
          REPAIRS: Promise.all(started.map((member) => member.repairs)).then((counts) =>
            counts.join(" "),
          ),
          MACHINES: pulumi
            .all(members.map(({ host }) => machineOf(host)?.id ?? ""))
            .apply((ids) => ids.join(" ")),
        },
        timeoutSec: quorumTimeoutSec + REMOVALS_SEC,
      },
      // Run nothing when this resource is deleted: quorum.sh has nothing to undo, and when
      // quorum.sh moves to another member's host, the previous host may be unreachable.
      childOptions(opts, { parent: this, retainOnDelete: true }),
    );

    this.token = token;
    this.quorum = wanted.apply(async (all) => {
      await this.announce(name, quorumText(all), evenSizeWarning(members.length), opts);
      return quorumText(all);
    });
    const urls = (url: (member: MemberIdentity) => string) =>
      gatedExceptInPreview(
        known.apply((all) => Object.fromEntries(all.map((each) => [each.memberName, url(each)]))),
        quorum.stdout,
      );
    this.clientUrls = urls(clientUrl);
    this.peerUrls = urls(peerUrl);
    const client = certificates?.client ?? { caCertificate: "", certificate: "", key: "" };
    this.caCertificate = gatedExceptInPreview(client.caCertificate, quorum.stdout);
    this.clientCertificate = gatedExceptInPreview(client.certificate, quorum.stdout);
    this.clientKey = gatedExceptInPreview(client.key, quorum.stdout);
    const { clientUrls, peerUrls, caCertificate, clientCertificate, clientKey } = this;
    const credentials = { caCertificate, clientCertificate, clientKey };
    this.registerOutputs({ clientUrls, peerUrls, token, quorum: this.quorum, ...credentials });
  }

  /**
   * Logs the new quorum when the list of members changes, and warns if a new or changed cluster has
   * an even size.
   */
  private async announce(
    name: string,
    quorum: string,
    warning: string | undefined,
    opts?: pulumi.ComponentResourceOptions,
  ): Promise<void> {
    const last = await recordedAs<{ readonly quorum: string }>(
      "dockernet:index:EtcdCluster",
      name,
      opts?.parent,
    );
    if (last?.quorum === quorum) return;
    if (last?.quorum !== undefined) await pulumi.log.info(`etcd cluster ${name}: ${quorum}`, this);
    if (warning) await pulumi.log.warn(`etcd cluster ${name}: ${warning}`, this);
  }

  /**
   * Generates the cluster token once and keeps it in the Pulumi state, so that the token survives
   * the loss of any member.
   */
  private createToken(
    name: string,
    prefix: pulumi.Output<string>,
    opts?: pulumi.ComponentResourceOptions,
  ): pulumi.Output<string> {
    const former = firstReleaseEtcdToken(name, prefix);
    const { stdout } = new HostScript(
      `${name}-creation`,
      {
        script: new URL("creation.sh", import.meta.url),
        variables: { PREFIX: prefix, FORMER: former },
        identity: ["PREFIX"],
        once: true,
        previousOutput: true,
        expected: "[A-Za-z0-9_-]+-[0-9a-f]{12}",
      },
      childOptions(opts, { parent: this }),
    );
    if (!pulumi.runtime.isDryRun()) return stdout;
    return pulumi.output(former).apply((token) => (token ? pulumi.output(token) : stdout));
  }
}

const withHosts = (
  known: pulumi.Output<Required<MemberIdentity>[]>,
  members: readonly EtcdClusterMember[],
): pulumi.Output<RosterMember[]> =>
  pulumi.all([known, pulumi.all(members.map(({ host }) => hostIdOf(host)))]).apply(([all, hosts]) =>
    all.map((each, index) => ({
      ...each,
      hostId: hosts[index] ?? "",
      made: machineOf(members[index]?.host) !== undefined,
    })),
  );

const digestOf = (text: string): string =>
  createHash("sha256").update(text).digest("hex").slice(0, 16);

/**
 * Returns true if the etcd cluster has had a quorum with this roster (its recorded membership),
 * that is, if the Pulumi state records a successful run of quorum.sh with the roster's digest. All
 * command resources are searched, because the script's host, and with it the resource's name and
 * type, may have changed since that run.
 */
async function hasHadQuorum(roster: string): Promise<boolean> {
  const types = ["command:local:Command", "command:remote:Command"];
  const scripts = await Promise.all(
    types.map((type) => recordedOfType<{ readonly stdin: string }>(type)),
  );
  return scripts.flat().some(({ stdin }) => stdin?.includes(`\nROSTER='${roster}'\n`));
}

function survivorProblem(name: string, members: readonly EtcdClusterMember[]): string | undefined {
  const names = members.filter(({ host }) => !isGone(host)).map(({ memberName }) => memberName);
  if (name === "" || names.includes(name)) return undefined;
  return `expected a member to continue from, one of ${names.join(", ")}, got ${JSON.stringify(name)}`;
}

/** Extra time that quorum.sh gets for removing members one at a time, in seconds. */
const REMOVALS_SEC = 240;

const machineOf = (host?: Host) => (host?.kind === "ssh" ? host.resource : undefined);

const placeOf = (
  {
    memberName,
    address,
    clientPort = PORTS.etcdClient,
    peerPort = PORTS.etcdPeer,
  }: EtcdClusterMember,
  tls: boolean,
) => ({
  memberName,
  address,
  clientPort,
  peerPort,
  tls,
});

const prefixProblem = (prefix: string) =>
  /^[\w-]{1,64}$/.test(prefix)
    ? undefined
    : "expected a token of 1 to 64 letters, digits, hyphens and underscores " +
      `for the etcd cluster, got ${JSON.stringify(prefix)}`;

/**
 * Returns an id that changes when the host gets a different disk. The output resolves once the host
 * is reachable.
 */
const hostIdOf = (host: Host): pulumi.Output<string> =>
  host.kind === "local"
    ? pulumi.output("local")
    : pulumi
        .all([host.connection.host, host.disk ?? host.resource?.id])
        .apply(([address, id]) => id ?? address);
