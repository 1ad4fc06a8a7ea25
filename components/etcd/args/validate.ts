import type * as pulumi from "@pulumi/pulumi";
import { refuseDeadEtcdLeavers } from "../../host/access/leavers.ts";
import { clusterAddressOf, isGone } from "../../host/machines/host.ts";
import { checked } from "../../internal/pulumi/checked.ts";
import { gated } from "../../internal/pulumi/gated.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { urlVariable } from "../../internal/pulumi/urlVariable.ts";
import { wholeNumberProblem } from "../../internal/util/numbers.ts";
import { PORTS } from "../../internal/util/ports.ts";
import type { EtcdClusterArgs, EtcdClusterMember, EtcdOfHostsArgs } from "./args.ts";
import { clientsProblem, type DeclaredClient, declaredClient } from "./clients.ts";
import { compactionFlagIn, compactionProblem } from "./compaction.ts";
import { flagsProblem } from "./flags.ts";
import {
  type ConfiguredMember,
  etcdClusterSizeProblem,
  membersProblem,
  sourceProblem,
  sourceVariables,
} from "./settings.ts";

/** The validated arguments of an `EtcdCluster`, with their defaults. */
export interface Cluster
  extends Required<
    Pick<
      EtcdClusterArgs,
      "members" | "tls" | "continueFrom" | "quorumTimeoutSec" | "supervisor" | "owner"
    >
  > {
  readonly component: pulumi.Resource;
  readonly name: string;
  /** The options for the component's children. */
  readonly options: pulumi.ResourceOptions;
  /** The name, address and ports of each entry of `members`. */
  readonly identities: pulumi.Output<ConfiguredMember[]>;
  /** `identities` without the hosts that are gone for good, unless all hosts are gone. */
  readonly livingIdentities: pulumi.Output<ConfiguredMember[]>;
  readonly firstLivingMember: EtcdClusterMember;
  readonly clients: readonly DeclaredClient[];
  readonly tokenPrefix: pulumi.Output<string>;
  readonly validity: pulumi.Output<{ rotation: string; days: number | undefined }>;
  readonly flags: pulumi.Output<Record<string, string>>;
  /** The argument as given, because its default depends on the state (members/history.ts). */
  readonly compaction: pulumi.Output<string | undefined>;
  readonly enableV2: boolean;
  /** The variables that tell install.sh which etcd to install. */
  readonly installation: Readonly<Record<string, pulumi.Input<string>>>;
}

/** Throws for a wrong plain argument. An argument that is an output is checked once it is known. */
export function validateCluster(
  component: pulumi.Resource,
  name: string,
  args: EtcdClusterArgs | EtcdOfHostsArgs,
  options: pulumi.ResourceOptions,
): Cluster {
  const members = membersOf(component, args);
  const { source, enableV2 = true, tls = true, continueFrom = "", clients = [] } = args;
  const { rotation = "", certificateDays: days } = args;
  // The archive's URL is the only part of `source` that may be a Pulumi output. Split the URL
  // off, so that the rest can be validated synchronously.
  const release = source?.kind === "archive" ? { ...source, url: undefined } : source;
  const url = source?.kind === "archive" ? source.url : undefined;
  const areAllGone = members.every(({ host }) => isGone(host));
  const isLiving = members.map(({ host }) => areAllGone || !isGone(host));
  const firstLivingMember = members[isLiving.indexOf(true)];
  const problem =
    etcdClusterSizeProblem(members.length) ??
    sourceProblem(release, enableV2) ??
    wholeNumberProblem("quorumTimeoutSec", args.quorumTimeoutSec) ??
    clientsProblem(clients, tls) ??
    survivorProblem(continueFrom, members);
  if (problem || !firstLivingMember)
    throw refusal(problem ?? "expected at least one member", component);

  const places = members.map((member) => placeOf(member, tls, args.metricsPort));
  const accepted = refuseDeadEtcdLeavers(
    name,
    members.map(({ memberName }) => memberName),
  );
  const identities = gated(checked(component, places, membersProblem), accepted);
  const compaction = checked(component, args.compaction, (given) =>
    given === undefined ? undefined : compactionProblem(given),
  );
  const flags = checked(component, args.flags ?? {}, flagsProblem);
  const metricsPorts = places.map(({ metricsPort }) => metricsPort);
  const rivals = { flags: args.flags ?? {}, compaction: args.compaction, metricsPorts };
  return {
    component,
    name,
    options,
    members,
    identities,
    livingIdentities: identities.apply((all) => all.filter((_, index) => isLiving[index])),
    firstLivingMember,
    tls,
    continueFrom,
    quorumTimeoutSec: args.quorumTimeoutSec ?? 60,
    supervisor: args.supervisor ?? "systemd",
    owner: args.owner ?? "",
    validity: checked(component, { rotation, days }, certificatesProblem),
    flags: gated(flags, valueIfKnown(checked(component, rivals, rivalFlagProblem))),
    compaction,
    clients: clients.map(declaredClient),
    enableV2,
    tokenPrefix: checked(component, args.tokenPrefix ?? "etcd-cluster", prefixProblem),
    installation: { ...sourceVariables(release, enableV2), ...urlVariable(component, "etcd", url) },
  };
}

function membersOf(
  component: pulumi.Resource,
  args: Partial<EtcdClusterArgs & EtcdOfHostsArgs>,
): readonly EtcdClusterMember[] {
  const { members, hosts, memberPrefix, clientPort, peerPort } = args;
  const isForHosts = [hosts, memberPrefix, clientPort, peerPort].some((each) => each !== undefined);
  if (members && !isForHosts) return members;
  if (members || !hosts) {
    const problem =
      "expected either the argument hosts or members; memberPrefix, clientPort and peerPort go with hosts";
    throw refusal(problem, component);
  }
  return Object.entries(hosts).map(([hostName, host]) => ({
    memberName: `${memberPrefix ?? ""}${hostName}`,
    host,
    address: clusterAddressOf(host),
    clientPort,
    peerPort,
  }));
}

function survivorProblem(name: string, members: readonly EtcdClusterMember[]): string | undefined {
  const names = members.filter(({ host }) => !isGone(host)).map(({ memberName }) => memberName);
  if (name === "" || names.includes(name)) return undefined;
  return `expected a member to continue from, one of ${names.join(", ")}, got ${JSON.stringify(name)}`;
}

const placeOf = (
  {
    memberName,
    address,
    clientPort = PORTS.etcdClient,
    peerPort = PORTS.etcdPeer,
    metricsPort,
  }: EtcdClusterMember,
  tls: boolean,
  commonMetricsPort: pulumi.Input<number> | undefined,
) => ({
  memberName,
  address,
  clientPort,
  peerPort,
  metricsPort: metricsPort ?? commonMetricsPort,
  tls,
});

interface Rivals {
  readonly flags: Readonly<Record<string, string>>;
  readonly compaction: string | undefined;
  readonly metricsPorts: readonly (number | undefined)[];
}

/** Returns an error message if a flag and an argument set the same thing. */
function rivalFlagProblem({ flags, compaction, metricsPorts }: Rivals): string | undefined {
  const conflict = (argument: string, flag: string): string =>
    `the argument ${argument} conflicts with the etcd flag ${flag}. Remove the flag or the argument`;
  const compactionFlag = compactionFlagIn(flags);
  if (compaction !== undefined && compactionFlag) return conflict("compaction", compactionFlag);
  const hasMetricsPort = metricsPorts.some((port) => port !== undefined);
  return hasMetricsPort && "listen-metrics-urls" in flags
    ? conflict("metricsPort", "listen-metrics-urls")
    : undefined;
}

const prefixProblem = (prefix: string) =>
  /^[\w-]{1,64}$/.test(prefix)
    ? undefined
    : "expected a token of 1 to 64 letters, digits, hyphens and underscores " +
      `for the etcd cluster, got ${JSON.stringify(prefix)}`;

function certificatesProblem({ rotation, days }: pulumi.Unwrap<Cluster["validity"]>) {
  if (!/^[\w.-]{0,64}$/.test(rotation)) {
    return (
      "expected only letters, digits, dots, hyphens and underscores for the rotation, " +
      `got ${JSON.stringify(rotation)}`
    );
  }
  return days === undefined || (Number.isInteger(days) && days >= 1 && days <= 3650)
    ? undefined
    : `expected certificates to be valid for 1 to 3650 days, got ${days}`;
}
