import * as pulumi from "@pulumi/pulumi";
import { unframed } from "../host-script/frame.ts";
import { HostScript } from "../host-script/HostScript.ts";
import { parseAssignments } from "../host-script/scriptText.ts";
import { recordedOfType } from "../lib/pulumi/recorded.ts";
import { unknown } from "../lib/pulumi/sdk.ts";
import {
  lossWarning,
  nextRoster,
  type Roster,
  type RosterSettings,
  readRoster,
  rosterText,
} from "./rosterRules.ts";

/**
 * Records the cluster's roster (its members, and whether to bootstrap, join or recover) in the
 * Pulumi state, and returns the roster's text. The output resolves only after the roster is
 * recorded, so no member acts on an unrecorded decision.
 */
export function recordEtcdRoster(
  cluster: string,
  settings: pulumi.Output<RosterSettings>,
  opts: pulumi.CustomResourceOptions,
): pulumi.Output<string> {
  const TEXT = settings.apply(async (known) => {
    const last = await recordedRoster(known.token);
    if (last && isCurrent(last, known)) return rosterText(last);
    const next = nextRoster(last, known, new Date());
    const warning = lossWarning(last, next);
    if (warning) await pulumi.log.warn(`etcd cluster ${cluster}: ${warning}`, opts.parent);
    // A request to recover the cluster from one member (`continueFrom`) is recorded with the time
    // of the update. A preview cannot know that time, so its result is unknown.
    return known.continueFrom && pulumi.runtime.isDryRun() ? (unknown as string) : rosterText(next);
  });
  const script = new URL("record.sh", import.meta.url);
  const expected =
    "exists (yes|no|lost)|(token|asked) [^ ]+|alone [^ ]+ [^ ]+|(member|former)( [^ ]+){5}";
  return new HostScript(`${cluster}-roster`, { script, variables: { TEXT }, expected }, opts)
    .stdout;
}

interface RecordedRoster extends Roster {
  /**
   * True if an earlier dockernet release recorded this roster (the etcd cluster's membership). That
   * release's Pulumi state may lack the proof that the cluster has had a quorum. So the roster's
   * claim that the cluster is new (`exists no`) cannot be trusted, and the roster is recomputed.
   */
  readonly isOfEarlierRelease: boolean;
}

const isCurrent = (last: RecordedRoster, settings: RosterSettings): boolean =>
  !last.isOfEarlierRelease && rosterText({ ...last, ...settings }) === rosterText(last);

/**
 * Reads the etcd cluster's roster (its recorded membership) from the Pulumi state. The roster is
 * looked up by the cluster's token, which stays the same when the resource is renamed or moved.
 */
async function recordedRoster(token: string): Promise<RecordedRoster | undefined> {
  const scripts = await recordedOfType<{ readonly stdin: string; readonly stdout: string }>(
    "command:local:Command",
  );
  const found = scripts
    .filter(({ urn }) => /:EtcdCluster\$.*-roster$/.test(urn))
    .find(({ stdout }) => stdout?.includes(`\ntoken ${token}\n`));
  if (!found) return undefined;
  const { stdin = "", stdout = "" } = found;
  return {
    ...readRoster(unframed(stdout) ?? stdout),
    isOfEarlierRelease: parseAssignments(stdin).TEXT === undefined,
  };
}
