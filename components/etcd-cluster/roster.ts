import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { awaitsItsVm } from "../host-access/vm.ts";
import { type Host, HostScript } from "../host-script/HostScript.ts";
import { gated } from "../lib/pulumi/gated.ts";
import { recordedOfType } from "../lib/pulumi/recorded.ts";
import { unknown, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { diskIdOf, vmOf } from "../machines/host.ts";
import { recordedOutput } from "../shell/frame.ts";
import { parseAssignments } from "../shell/scriptText.ts";
import {
  lossWarning,
  nextRoster,
  type Roster,
  type RosterMember,
  type RosterSettings,
  readRoster,
  rosterText,
} from "./rosterRules.ts";
import type { Cluster } from "./validate.ts";

export interface Membership {
  readonly roster: pulumi.Output<Roster>;
  readonly rosterDigest: pulumi.Output<string>;
}

/**
 * Records the cluster's roster (its members, and whether to bootstrap, join or recover) in the
 * Pulumi state. The outputs resolve only after the roster is recorded, so no member acts on an
 * unrecorded decision.
 */
export function recordMembers(cluster: Cluster, token: pulumi.Output<string>): Membership {
  const { component, name, continueFrom, options } = cluster;
  const settings = pulumi.output({ members: membersWithHosts(cluster), token, continueFrom });
  const text = settings.apply(async (declared) => {
    const last = await recordedRoster(declared.token);
    if (last && isCurrent(last, declared)) return rosterText(last);
    const next = nextRoster(last, declared, new Date());
    const warning = lossWarning(last, next);
    if (warning) await pulumi.log.warn(`etcd cluster ${name}: ${warning}`, component);
    // A request to recover the cluster from one member (`continueFrom`) is recorded with the time
    // of the update. A preview cannot know that time, so its result is unknown.
    return continueFrom && pulumi.runtime.isDryRun() ? (unknown as string) : rosterText(next);
  });
  const script = new URL("record.sh", import.meta.url);
  const expected =
    "exists (yes|no|lost)|(token|asked) [^ ]+|alone [^ ]+ [^ ]+|(member|former)( [^ ]+){5}";
  const variables = { TEXT: gated(text, warnIfAllVmsAreReplaced(cluster, token)) };
  const { stdout } = new HostScript(`${name}-roster`, { script, variables, expected }, options);
  return { roster: stdout.apply(readRoster), rosterDigest: stdout.apply(digestOf) };
}

/** A preview does not know the ids of new VMs, and so cannot compare the rosters. */
async function warnIfAllVmsAreReplaced(
  { component, name, members }: Cluster,
  token: pulumi.Output<string>,
): Promise<void> {
  if (!pulumi.runtime.isDryRun()) return;
  const losses = members.map(({ host }) => host.kind === "ssh" && !host.disk && awaitsItsVm(host));
  if (!(await Promise.all(losses)).every(Boolean)) return;
  if (!(await recordedRoster((await valueIfKnown(token)) ?? ""))) return;
  await pulumi.log.warn(
    `etcd cluster ${name}: the VMs of all members are replaced, so all etcd data will be lost. ` +
      "To keep the data, replace one VM in each update",
    component,
  );
}

const digestOf = (text: string): string =>
  createHash("sha256").update(text).digest("hex").slice(0, 16);

function membersWithHosts({ members, identities }: Cluster): pulumi.Output<RosterMember[]> {
  const hostIds = pulumi.all(members.map(({ host }) => hostIdOf(host)));
  return pulumi.all([identities, hostIds]).apply(([all, ids]) =>
    all.map((identity, index) => ({
      ...identity,
      hostId: ids[index] ?? "",
      made: vmOf(members[index]?.host) !== undefined,
    })),
  );
}

/**
 * Returns an id that changes when the host gets a different disk. The output resolves once the host
 * is reachable.
 */
const hostIdOf = (host: Host): pulumi.Output<string> =>
  host.kind === "local"
    ? pulumi.output("local")
    : pulumi.all([host.connection.host, diskIdOf(host)]).apply(([address, id]) => id ?? address);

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
    ...readRoster(recordedOutput(stdout)),
    isOfEarlierRelease: parseAssignments(stdin).TEXT === undefined,
  };
}
