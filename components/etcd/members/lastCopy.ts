import * as pulumi from "@pulumi/pulumi";
import { vmHolderOf, vmSerialOf } from "../../host/access/vm.ts";
import { guardData, guardsData, recordData } from "../../host/data/guard.ts";
import { holdVmsWithData } from "../../host/data/heldVms.ts";
import { type Host, isGone } from "../../host/machines/host.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { KeptData } from "../../internal/state/records/data.ts";
import { prefixOfToken } from "../args/settings.ts";
import type { Cluster } from "../args/validate.ts";
import { type RecordedRoster, recordedRoster } from "./recordedRoster.ts";
import {
  asHostId,
  copiesIn,
  isAllDataLost,
  type RosterMember,
  type RosterSettings,
} from "./rosterRules.ts";

/** Throws if the update replaces every copy of the cluster's data, unless that loss is accepted. */
export async function guardLastCopy(
  cluster: Cluster,
  settings: pulumi.Input<RosterSettings>,
  token: pulumi.Output<string>,
): Promise<void> {
  const { component, name, members, continueFrom } = cluster;
  const last = await recordedRoster((await valueIfKnown(token)) ?? "", members);
  if (!last?.mayHaveData) return;
  const declared = await valueIfKnown(settings);
  const isLost = declared ? isAllDataLost(last, declared) : await isLossPlanned(cluster, last);
  const former = dataOf(name, copiesIn(last, continueFrom));
  const remedy = remedyFor(last, continueFrom);
  if (guardsData()) await guardData(component, { former, lost: isLost ? former : [], remedy });
  else if (isLost) await logWarning(`etcd cluster ${name}: all etcd data is lost`, component);
}

/**
 * Throws unless a person has accepted the loss of the cluster with this token. The machines stay,
 * so the acceptance names the token, and covers no later cluster on the same machines.
 */
export async function guardReplacedCluster(cluster: Cluster, token: string): Promise<void> {
  const { component, name, members } = cluster;
  const last = await recordedRoster(token, members);
  if (!last?.mayHaveData || !guardsData()) return;
  const memberNames = last.members.map(({ memberName }) => memberName).join(", ");
  const lost = dataOf(name, [{ memberName: memberNames, hostId: token }]);
  const remedy =
    "A new tokenPrefix makes a new, empty cluster. " +
    `To keep the keys, set tokenPrefix back to ${prefixOfToken(token)}.`;
  await guardData(component, { former: dataOf(name, last.members), lost, remedy });
}

/**
 * Records the members' VMs once all have the data, so that an update without a preview keeps one of
 * those VMs. A member on any other machine or disk survives every replacement.
 */
export function holdLastCopy({ component, name, members }: Cluster, quorum: pulumi.Resource): void {
  const endsWithVm = (host: Host) => host.kind === "ssh" && host.resource && !host.disk;
  const living = members.filter(({ host }) => !isGone(host));
  if (!guardsData() || !living.every(({ host }) => endsWithVm(host))) return;
  for (const { host } of living) holdVmsWithData(host);
  const copies = living.map(({ memberName, host }) => ({ memberName, hostId: vmSerialOf(host) }));
  const data = pulumi.output(copies).apply((known) => dataOf(name, known));
  recordData(component, name, { data }, [quorum]);
}

type Copy = Pick<RosterMember, "memberName" | "hostId">;

const dataOf = (name: string, members: readonly Copy[]): KeptData[] =>
  members.map(({ memberName, hostId }) => ({
    component: name,
    kind: "folder",
    what: `the keys of the etcd cluster ${name}`,
    host: memberName,
    serial: hostId,
    isCopy: true,
  }));

function remedyFor(last: RecordedRoster, continueFrom: string): string {
  const others = (last.unjoined ?? []).filter((name) => name !== continueFrom);
  const remedy =
    "To keep the keys, replace one VM in each update, and let its member join before the next.";
  if (others.length === 0) return remedy;
  return (
    `${remedy} No update has recorded that ${others.join(" or ")} has joined; ` +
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
