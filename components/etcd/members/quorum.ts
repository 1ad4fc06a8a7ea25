import * as pulumi from "@pulumi/pulumi";
import { askHost } from "../../host/access/ask.ts";
import { vmSerialOf } from "../../host/access/vm.ts";
import { HostScript } from "../../host/HostScript.ts";
import { isGone } from "../../host/machines/host.ts";
import { isRefreshOrDestroy } from "../../internal/pulumi/cliCommand.ts";
import {
  labRecoverCommand,
  recoverCommand,
  upCommand,
} from "../../internal/pulumi/commandLines.ts";
import { failAtEnd } from "../../internal/pulumi/failAtEnd.ts";
import { logInfo, logWarning } from "../../internal/pulumi/log.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { shellScript } from "../../internal/shell/facts.ts";
import { recordedAs } from "../../internal/state/fromSdk.ts";
import { EtcdQuorumRecord } from "../../internal/state/records/etcd.ts";
import { OwnerRecord } from "../../internal/state/records/script.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { evenSizeWarning, memberLine, quorumText } from "../args/settings.ts";
import type { Cluster } from "../args/validate.ts";
import type { EtcdMember } from "../EtcdMember.ts";
import { slownessVariable } from "./members.ts";
import type { Membership } from "./roster.ts";

const QUORUM_SCRIPT = new URL("../scripts/quorum.sh", import.meta.url);
/** Extra time for slow elections, the verdict and the removal of members, in seconds. */
const MARGIN_SEC = 900;

/** Returns the step that succeeds once every member is healthy, and all have the same data. */
export function waitForQuorum(
  cluster: Cluster,
  token: pulumi.Output<string>,
  { rosterDigest, chosen }: Membership,
  members: readonly EtcdMember[],
  hasHadClients: pulumi.Input<boolean>,
): HostScript {
  const { name, firstLivingMember, livingIdentities, quorumTimeoutSec, options } = cluster;
  const starts = pulumi.all(members.map(({ started }) => started));
  const repairCounts = Promise.all(members.map(({ repairs }) => repairs));
  const serials = pulumi.all(cluster.members.map(({ host }) => vmSerialOf(host)));
  const memberLines = livingIdentities.apply((all) => all.map(memberLine));
  const locksV2 = pulumi.output(cluster.enableV2 && hasHadClients);
  const rerunTriggers = {
    STARTED: starts.apply((lines) => lines.join("")),
    REPAIRS: repairCounts.then((counts) => counts.join(" ")),
    MACHINES: serials.apply((all) => all.join(" ")),
  };
  return new HostScript(
    `${name}-quorum`,
    {
      host: firstLivingMember.host,
      script: QUORUM_SCRIPT,
      variables: {
        NAME: firstLivingMember.memberName,
        ...EtcdQuorumRecord.write({ token, rosterDigest, members: memberLines }),
        LOCKS_V2: locksV2.apply((locks) => (locks ? "yes" : "no")),
        SUPERVISOR: cluster.supervisor,
        ...OwnerRecord.write({ owner: cluster.owner }),
        LAB_RECOVER: labRecoverCommand(),
        RECOVER: recoverCommand(),
        CHOSEN: chosen,
        SLOWNESS: slownessVariable(cluster),
        TIMEOUT: String(quorumTimeoutSec),
        ...rerunTriggers,
      },
      timeoutSec: quorumTimeoutSec + MARGIN_SEC,
      spansHosts: true,
    },
    // Run nothing when this resource is deleted: quorum.sh has nothing to undo, and when
    // quorum.sh moves to another member's host, the previous host may be unreachable.
    { ...options, retainOnDelete: true },
  );
}

/** If the quorum's probe has given no result, fails the update at its end unless a member has a quorum. */
export async function requireConfirmedQuorum(cluster: Cluster, step: HostScript): Promise<void> {
  if (pulumi.runtime.isDryRun() || !(await step.isUnchecked)) return;
  if (await isRefreshOrDestroy()) return;
  const identities = (await valueIfKnown(cluster.identities)) ?? [];
  const SLOWNESS = (await valueIfKnown(slownessVariable(cluster))) ?? "1";
  const questions = cluster.members.map(async ({ memberName, host }, index) => {
    const identity = identities[index];
    if (!identity || isGone(host)) return `${memberName} is gone`;
    const variables = { NAME: memberName, PEERS: memberLine(identity), SLOWNESS };
    const script = shellScript([{ script: QUORUM_SCRIPT, variables, call: "confirm" }]);
    const answer = await askHost(host, script);
    return typeof answer === "string" ? answer : `${memberName} (${answer?.message})`;
  });
  const answers = await Promise.all(questions);
  if (answers.includes("confirmed")) return;
  await failAtEnd(
    `etcd cluster ${cluster.name}: no member confirms a quorum: ${forTerminal(answers.join(", "))}.\n` +
      `Fix: let most of the members run and answer, then run ${upCommand()}`,
  );
}

/** Returns the summary of the quorum. Logs a changed summary, and warns of a new even size. */
export function describeQuorum(
  { component, name, members, livingIdentities }: Cluster,
  parent: pulumi.Resource | undefined,
): pulumi.Output<string> {
  return livingIdentities.apply(quorumText).apply(async (summary) => {
    const last = await recordedAs<{ quorum: string }>("dockernet:index:EtcdCluster", name, parent);
    if (last?.quorum === summary) return summary;
    if (last?.quorum !== undefined) await logInfo(`etcd cluster ${name}: ${summary}`, component);
    const warning = evenSizeWarning(members.length);
    if (warning) await logWarning(`etcd cluster ${name}: ${warning}`, component);
    return summary;
  });
}
