import { gated } from "../../internal/pulumi/gated.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { EtcdMemberRecord } from "../../internal/state/records/etcd.ts";
import type { StoredResource } from "../../internal/state/resource.ts";
import { keptToken } from "../members/token.ts";
import type { Cluster } from "./validate.ts";

// Flags that etcd accepts, but that endanger its data or break the scripts. Released versions
// accepted these flags, so a cluster that already has such a flag gets only a warning.

type Flags = Readonly<Record<string, string>>;

type DeployedMember = Pick<EtcdMemberRecord, "memberName" | "flags">;

interface Harm {
  readonly flag: RegExp;
  /** Matches the values that do no harm. */
  readonly unless?: RegExp;
  readonly effect: string;
}

// The spellings of a boolean in Go's package flag.
const TRUE = /^(1|t|true)$/i;
const FALSE = /^(0|f|false)$/i;

const HARMS: readonly Harm[] = [
  {
    flag: /^force-new-cluster$/,
    unless: FALSE,
    effect: "splits the cluster at every start, whereas the argument continueFrom acts only once",
  },
  { flag: /^wal-dir$/, effect: "hides the write-ahead log from backups, repairs and destroy" },
  { flag: /^unsafe-no-fsync$/, unless: FALSE, effect: "loses acknowledged writes in a crash" },
  {
    flag: /^strict-reconfig-check$/,
    unless: TRUE,
    effect: "lets a change of the members destroy the quorum",
  },
  {
    flag: /^v2-deprecation$/,
    unless: /^(not-yet|write-only)$/,
    effect: "may delete the v2 keys, in which Docker stores its networks",
  },
  {
    flag: /^experimental-enable-v2v3$/,
    effect: "hides the existing v2 keys, in which Docker stores its networks",
  },
  { flag: /^proxy$/, unless: /^off$/, effect: "starts a proxy in place of a new member" },
  { flag: /^version$/, unless: FALSE, effect: "makes etcd exit at once" },
  {
    flag: /^listen-client-http-urls$/,
    effect: "takes the HTTP API, which Docker and the updates use, off the client port",
  },
  {
    flag: /^socket-reuse-port$/,
    unless: FALSE,
    effect: "lets a second etcd share the member's ports unnoticed",
  },
  {
    flag: /^log-outputs?$/,
    unless: /(^|,)(default|stderr|stdout|systemd\/journal)(,|$)/,
    effect: "hides the log in which an update looks for the cause of a failure",
  },
  {
    flag: /^((peer-)?(ca|client-cert|client-key)-file|(peer|client)-cert-allowed-hostname)$/,
    effect: "conflicts with the certificates that the cluster issues and renews",
  },
];

/**
 * The flags that decide where etcd looks for its data. A member must keep its value of such a flag,
 * however harmful the flag is.
 */
const LOSS_ON_CHANGE: ReadonlyMap<string, string> = new Map([
  ["wal-dir", "lose its write-ahead log"],
  ["experimental-enable-v2v3", "hide its v2 keys"],
]);

const NEW_CLUSTER =
  "change tokenPrefix too, and accept the loss of the keys for a new, empty cluster";

/** The messages name no flag's value, because `flags` may be a secret. */
export function judgeFlags(
  flags: Flags,
  deployed: readonly DeployedMember[],
): { readonly problems: string[]; readonly warnings: string[] } {
  const problems = [...LOSS_ON_CHANGE].flatMap(
    ([flag, loss]) => changeProblem(flag, loss, flags[flag], deployed) ?? [],
  );
  const warnings: string[] = [];
  for (const [flag, value] of Object.entries(flags)) {
    const harm = HARMS.find((each) => each.flag.test(flag) && !each.unless?.test(value));
    if (!harm) continue;
    const what = `the etcd flag ${flag} ${harm.effect}`;
    const isDeployed = deployed.some((member) => member.flags[flag] === value);
    if (!isDeployed) problems.push(`${what}. Remove the flag`);
    else if (!LOSS_ON_CHANGE.has(flag)) warnings.push(`${what}. Remove the flag`);
    else warnings.push(`${what}. To remove the flag, ${NEW_CLUSTER}`);
  }
  return { problems, warnings };
}

function changeProblem(
  flag: string,
  loss: string,
  value: string | undefined,
  deployed: readonly DeployedMember[],
): string | undefined {
  const deployedValues = new Set(deployed.map(({ flags }) => flags[flag]));
  if (deployedValues.size > 1) {
    const groups = [...deployedValues].map((each) =>
      deployed.filter(({ flags }) => flags[flag] === each).map(({ memberName }) => memberName),
    );
    const sides = groups.map((names) => names.join(", ")).join(" versus ");
    return (
      `the members differ in the etcd flag ${flag} (${sides}), and a member whose flag changes ` +
      `would ${loss}. Keep only the members of one side with their flag, or ${NEW_CLUSTER}`
    );
  }
  const [deployedValue] = deployedValues;
  if (deployedValue === undefined || deployedValue === value) return undefined;
  return (
    `a member would ${loss} if the etcd flag ${flag} changes. ` +
    `Keep the flag as it is deployed, or ${NEW_CLUSTER}`
  );
}

/**
 * Fails the run if a change of the flags would do harm. The token waits for the verdict, because
 * Pulumi deletes all members before it replaces the token.
 */
export function withAcceptedFlags(cluster: Cluster): Cluster {
  return { ...cluster, tokenPrefix: gated(cluster.tokenPrefix, reviewFlags(cluster)) };
}

async function reviewFlags(cluster: Cluster): Promise<void> {
  const { name, component, members } = cluster;
  const flags = await valueIfKnown(cluster.flags);
  if (!flags) return;
  const names = members.map(({ memberName }) => memberName);
  const deployed = deployedMembers(await recordedState(), await keptToken(cluster), names);
  const { problems, warnings } = judgeFlags(flags, deployed);
  if (problems[0]) throw refusal(`etcd cluster ${name}: ${problems[0]}`);
  for (const warning of warnings) await logWarning(`etcd cluster ${name}: ${warning}`, component);
}

/**
 * Returns the existing members whose flags bind the update: the members that stay or, if no member
 * stays, the members that hand their data on.
 */
export function deployedMembers(
  state: readonly StoredResource[],
  token: string | undefined,
  declaredNames: readonly string[],
): DeployedMember[] {
  const all = EtcdMemberRecord.readAll(state).filter((member) => member.token === token);
  const staying = all.filter(({ memberName }) => declaredNames.includes(memberName));
  return staying.length > 0 ? staying : all;
}
