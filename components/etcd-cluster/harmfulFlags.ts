import * as pulumi from "@pulumi/pulumi";
import { recordedVariables } from "../host-script/lastRun.ts";
import { gated } from "../lib/pulumi/gated.ts";
import { refusal, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { parseEtcdFlags } from "./flags.ts";
import type { Cluster } from "./validate.ts";

// Flags that etcd accepts, but that endanger its data or break the scripts. Released versions
// accepted these flags, so a cluster that already has such a flag gets only a warning.

type Flags = Readonly<Record<string, string>>;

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

const NEW_CLUSTER = "change tokenPrefix too, which makes a new, empty cluster";

/** `deployed` has the flags of each existing member, and is empty for a new cluster. */
export function judgeFlags(
  flags: Flags,
  deployed: readonly Flags[],
): { readonly problems: string[]; readonly warnings: string[] } {
  const problems: string[] = [];
  const warnings: string[] = [];
  for (const [flag, value] of Object.entries(flags)) {
    const harm = HARMS.find((each) => each.flag.test(flag) && !each.unless?.test(value));
    if (!harm) continue;
    const what = `the etcd flag ${flag} ${harm.effect}`;
    const isDeployed = deployed.some((member) => member[flag] === value);
    if (!isDeployed) problems.push(`${what}. Remove the flag`);
    else if (flag === "wal-dir") warnings.push(`${what}. To remove the flag, ${NEW_CLUSTER}`);
    else warnings.push(`${what}. Remove the flag`);
  }
  const logFolders = deployed.map((member) => member["wal-dir"]);
  const [logFolder] = logFolders;
  if (logFolder && !logFolders.includes(flags["wal-dir"])) {
    problems.unshift(
      `the members would lose their write-ahead log without the etcd flag wal-dir=${logFolder}. ` +
        `Keep the flag, or ${NEW_CLUSTER}`,
    );
  }
  return { problems, warnings };
}

/**
 * Fails the run if a change of the flags would do harm. The token waits for the verdict, because
 * Pulumi deletes all members before it replaces the token.
 */
export function withAcceptedFlags(cluster: Cluster): Cluster {
  return { ...cluster, tokenPrefix: gated(cluster.tokenPrefix, reviewFlags(cluster)) };
}

async function reviewFlags(cluster: Cluster): Promise<void> {
  const { name, component } = cluster;
  const flags = await valueIfKnown(cluster.flags);
  if (!flags) return;
  const { problems, warnings } = judgeFlags(flags, await deployedFlags(cluster));
  if (problems[0]) throw refusal(`etcd cluster ${name}: ${problems[0]}`);
  for (const warning of warnings)
    await pulumi.log.warn(`etcd cluster ${name}: ${warning}`, component);
}

/**
 * Finds the members in the state by their variables, which survive a renaming. The token itself is
 * unknown in the preview of a new cluster.
 */
async function deployedFlags({ members, identities, tokenPrefix }: Cluster): Promise<Flags[]> {
  const withFlags = (await recordedVariables()).filter(({ FLAGS }) => FLAGS !== undefined);
  // The addresses may wait for their hosts, which would delay the token and the certificates.
  if (withFlags.every(({ FLAGS }) => FLAGS === "")) return [];
  const prefix = await valueIfKnown(tokenPrefix);
  const places = await valueIfKnown(identities);
  const isOwnMember = ({ NAME, ADDRESS }: Flags): boolean =>
    places
      ? places.some(({ memberName, address }) => memberName === NAME && address === ADDRESS)
      : members.some(({ memberName }) => memberName === NAME);
  const hasOwnToken = ({ TOKEN = "" }: Flags): boolean =>
    prefix === undefined || TOKEN.replace(/-[0-9a-f]{12}$/, "") === prefix;
  const ownRuns = withFlags.filter(isOwnMember).filter(hasOwnToken);
  return ownRuns.map(({ FLAGS = "" }) => parseEtcdFlags(FLAGS));
}
