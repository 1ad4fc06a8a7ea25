import * as pulumi from "@pulumi/pulumi";
import { unframed } from "../host-script/frame.ts";
import { HostScript } from "../host-script/HostScript.ts";
import { assignedIn } from "../host-script/scriptText.ts";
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
 * Keeps the roster of a cluster in the state. Its text is known once it is recorded, so no member
 * acts on a decision that is not.
 */
export function keepRoster(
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
    // A request to continue gets the time of the update.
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
   * Its state may lack the proof that the cluster has had a quorum, so its `exists no` must not
   * stand.
   */
  readonly isOfEarlierRelease: boolean;
}

const isCurrent = (last: RecordedRoster, settings: RosterSettings): boolean =>
  !last.isOfEarlierRelease && rosterText({ ...last, ...settings }) === rosterText(last);

/** Found by its token, which stays when the cluster is renamed or moved. */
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
    isOfEarlierRelease: assignedIn(stdin).TEXT === undefined,
  };
}
