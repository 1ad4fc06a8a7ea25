import * as pulumi from "@pulumi/pulumi";
import {
  acceptingCommand,
  DISCARD_SETTING,
  isLossAccepted,
  warnOfStandingAcceptance,
} from "../../host/access/acceptedLosses.ts";
import { vmHolderOf } from "../../host/access/vm.ts";
import type { Host } from "../../host/machines/host.ts";
import { isLab } from "../../internal/pulumi/commandLines.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { Cluster } from "../args/validate.ts";
import { type RecordedRoster, recordedRoster } from "./recordedRoster.ts";
import { asHostId, copiesIn, isAllDataLost, type RosterSettings } from "./rosterRules.ts";

/**
 * Warns in a preview that replaces every copy of the cluster's data. An update starts an empty
 * cluster only if a person has accepted that loss. Labs guard their practice nodes themselves.
 */
export async function guardLastCopy(
  cluster: Cluster,
  settings: pulumi.Input<RosterSettings>,
  token: pulumi.Output<string>,
): Promise<void> {
  const { component, name, members, continueFrom } = cluster;
  const last = await recordedRoster((await valueIfKnown(token)) ?? "", members);
  if (!last?.mayHaveData) return;
  const serials = copiesIn(last, continueFrom).map(({ hostId }) => hostId);
  const declared = await valueIfKnown(settings);
  const isLost = declared ? isAllDataLost(last, declared) : await isLossPlanned(cluster, last);
  if (!isLost) return warnOfStandingAcceptance(component, name, serials);

  const lines = [`etcd cluster ${name}: ${lossInWords(last, continueFrom)}`];
  const isAccepted = serials.every((serial) => isLossAccepted(name, serial));
  if (isAccepted) lines.push(`As ${DISCARD_SETTING} allows, the cluster starts empty`);
  const mayStartEmpty = isAccepted || isLab();
  if (!mayStartEmpty) {
    lines.push(
      "To keep the data, replace one VM in each update, and let its member join before the next. " +
        "Otherwise up stops at the new VMs, until you accept an empty cluster:",
      `  ${acceptingCommand(name, serials)}`,
    );
  }
  const message = forTerminal(lines.join("\n"));
  if (!mayStartEmpty && !pulumi.runtime.isDryRun()) throw refusal(message, component);
  await logWarning(message, component);
}

function lossInWords(last: RecordedRoster, continueFrom: string): string {
  const copies = copiesIn(last, continueFrom).map(({ memberName }) => memberName);
  const others = (last.unjoined ?? []).filter((name) => !copies.includes(name));
  const fact = `all etcd data is lost with the VMs of ${copies.join(", ")}.`;
  if (others.length === 0) return fact;
  return (
    `${fact} No update has recorded that ${others.join(" or ")} has joined; ` +
    "if such a member has the data all the same, name that member in continueFrom."
  );
}

/** A preview does not know the serials of new VMs, and so cannot compare the rosters. */
async function isLossPlanned(cluster: Cluster, last: RecordedRoster): Promise<boolean> {
  if (!pulumi.runtime.isDryRun()) return false;
  const hostIds = await Promise.all(cluster.members.map(({ host }) => plannedHostIdOf(host)));
  if (hostIds.includes(undefined)) return false;
  const copies = copiesIn(last, cluster.continueFrom);
  return copies.every(({ made, hostId }) => made && !hostIds.includes(hostId));
}

/** Returns an empty string for a host that has no recorded VM, and undefined if that is unknown. */
async function plannedHostIdOf(host: Host): Promise<string | undefined> {
  if (host.kind === "local") return "";
  const vm = await vmHolderOf(host)?.identity;
  const id = host.disk === undefined ? (vm?.serial ?? "") : await valueIfKnown(host.disk);
  return id === undefined || vm?.isSkipped ? undefined : asHostId(id);
}
