import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { type After, formerToken, withAfter } from "../compat/firstRelease.ts";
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
import { keepRoster } from "./roster.ts";
import { type RosterMember, readRoster } from "./rosterRules.ts";
import {
  clientUrl,
  evenSizeWarning,
  flagsProblem,
  initialCluster,
  type MemberIdentity,
  memberLine,
  membersProblem,
  peerUrl,
  quorumText,
  sizeProblem,
  sourceProblem,
  sourceVariables,
  timingFlags,
} from "./settings.ts";

/** A member and its host. */
export interface EtcdClusterMember extends EtcdMemberPlace {
  /**
   * Name of the member, `--name` of etcd: letters, digits and hyphens. Also part of its resource
   * name.
   */
  readonly memberName: string;
  /** The member's host. The scripts need root there. */
  readonly host: Host;
}

export interface EtcdClusterArgs extends EtcdSettings {
  /**
   * The members, 1 to 7. A change adds, removes or replaces members of the running cluster, one
   * after the other, while a quorum is healthy; data and token stay. A member on a host that was
   * lost joins again if the others have a quorum; without one the update fails and changes nothing
   * (see `continueFrom`). Only if Pulumi replaces the disks of all members at once is the cluster
   * empty afterwards.
   */
  readonly members: readonly EtcdClusterMember[];
  /**
   * Prefix of the cluster's token; each creation of a cluster appends a random part. Changing the
   * prefix replaces the cluster with a new, empty one. `protect: true` on this resource makes the
   * preview refuse that.
   * @default "etcd-cluster"
   */
  readonly tokenPrefix?: pulumi.Input<string>;
  /**
   * Name of the member to recover the cluster from when too many hosts have lost their data to
   * regain a quorum. If the update finds no quorum, that member starts a cluster of its own with
   * its data (`--force-new-cluster` of etcd), and the others join it. Writes that only the others
   * had are lost; each member keeps a copy of its old data. This happens once: remove the argument
   * afterwards.
   * @default - none: an update without a quorum fails
   */
  readonly continueFrom?: string;
  /**
   * Time for all members to find each other and elect a leader, in seconds.
   * @default 60
   */
  readonly quorumTimeoutSec?: number;
  /**
   * Whether members and clients talk TLS only, with certificates of the cluster's own CA, which
   * openssl makes on the host that runs Pulumi. Clients need the outputs `caCertificate`,
   * `clientCertificate` and `clientKey`. TLS cannot be turned on or off in a running cluster: the
   * update fails before it changes a host. No certificate is issued while a host would reject it
   * because of its clock, and certificates that are not valid yet by any clock are replaced.
   * @default true
   */
  readonly tls?: boolean;
  /**
   * A label for the current certificates. Changing it renews the CA and all certificates, one
   * member at a time, while the cluster keeps serving.
   * @default ""
   */
  readonly rotation?: pulumi.Input<string>;
  /**
   * How long certificates are valid, in days, from 1 to 3650. Changing it renews all certificates.
   * @default 365
   */
  readonly certificateDays?: pulumi.Input<number>;
  /** @internal */
  readonly after?: After;
}

/**
 * An etcd cluster, with the v2 API for Docker's cluster store unless `enableV2` is false. All
 * members of a new cluster start at the same time; those of a running one are added, changed and
 * removed one after the other, and a preview says what a change does to the quorum. Members and
 * clients talk TLS, unless `tls` is false. A change to an even size causes a warning, because it
 * tolerates no more failures than one member less.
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
  /** Client URL of each member, by member name. Known once every member confirms the quorum. */
  readonly clientUrls: pulumi.Output<Record<string, string>>;
  /** @internal */
  get endpoints(): EtcdCluster["clientUrls"] {
    return this.clientUrls;
  }
  /** Peer URL of each member, by member name. Known once every member confirms the quorum. */
  readonly peerUrls: pulumi.Output<Record<string, string>>;
  /**
   * Members, quorum and the failures that it tolerates, in words. It is known in a preview: as an
   * output of the stack, it shows what a change of the members does.
   */
  readonly quorum: pulumi.Output<string>;
  /**
   * The CAs of the cluster's certificates, as concatenated PEM; empty without TLS. Known once every
   * member confirms the quorum.
   */
  readonly caCertificate: pulumi.Output<string>;
  /** Certificate for clients in PEM; empty without TLS. */
  readonly clientCertificate: pulumi.Output<string>;
  /** Private key of the certificate for clients in PEM, a secret; empty without TLS. */
  readonly clientKey: pulumi.Output<string>;
  /**
   * The cluster's token, unique even among clusters of the same members. It stays when members
   * change.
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
    // Only the URL may be an output.
    const [release, url] =
      source?.kind === "archive" ? [{ ...source, url: undefined }, source.url] : [source];
    const [first] = members;
    const problem =
      sizeProblem(members.length) ??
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

    const token = this.drawToken(name, prefix, opts);
    const own = childOptions(opts, { parent: this });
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
          own,
        )
      : undefined;
    const printed = keepRoster(
      name,
      pulumi.output({ members: withHosts(known, members), token, continueFrom }),
      own,
    );
    const roster = printed.apply(readRoster);
    const ROSTER = printed.apply(digestOf);
    const hasExisted = ROSTER.apply(isConfirmed);
    // The scripts of a host that is gone do not run, so its member no longer counts.
    const alive = members.filter(({ host }) => !isGone(host));
    const wanted = known.apply((all) =>
      all.filter((_, index) => alive.length === 0 || alive.includes(members[index] ?? first)),
    );
    const peers = pulumi.all([known, roster]).apply(([all, { former }]) => [...all, ...former]);
    const exists = roster.apply((each) => each.exists);
    const alone = roster.apply((each) => each.alone);
    // The same for all members (etcd's tuning guide).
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
      // Its down does nothing, and the host may be lost when another member takes its place as the
      // first one.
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

  /** Says what a new cluster, or a change of its members, means for the quorum. */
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

  /** The token is generated once and kept in the state, so that it survives every member. */
  private drawToken(
    name: string,
    prefix: pulumi.Output<string>,
    opts?: pulumi.ComponentResourceOptions,
  ): pulumi.Output<string> {
    const former = formerToken(name, prefix);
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
 * Whether the state has a quorum script that succeeded with this roster. Its host, and so its name
 * and type, may have changed since.
 */
async function isConfirmed(roster: string): Promise<boolean> {
  const types = ["command:local:Command", "command:remote:Command"];
  const scripts = await Promise.all(
    types.map((type) => recordedOfType<{ readonly stdin: string }>(type)),
  );
  return scripts.flat().some(({ stdin }) => stdin?.includes(`\nROSTER='${roster}'\n`));
}

function survivorProblem(name: string, members: readonly EtcdClusterMember[]): string | undefined {
  const names = members.filter(({ host }) => !isGone(host)).map(({ memberName }) => memberName);
  return name === "" || names.includes(name)
    ? undefined
    : `expected a member to continue from, one of ${names.join(", ")}, got ${JSON.stringify(name)}`;
}

/** Time to remove members one after the other, in seconds. */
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
    : `expected a token of 1 to 64 letters, digits, hyphens and underscores for the etcd cluster, got ${JSON.stringify(prefix)}`;

/** A value that changes when the host has another disk; known once the host is reachable. */
const hostIdOf = (host: Host): pulumi.Output<string> =>
  host.kind === "local"
    ? pulumi.output("local")
    : pulumi
        .all([host.connection.host, host.disk ?? host.resource?.id])
        .apply(([address, id]) => id ?? address);
