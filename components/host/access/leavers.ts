import { recordedState } from "../../internal/state/fromSdk.ts";
import { EtcdQuorumRecord } from "../../internal/state/records/etcd.ts";
import { swarmLeaversIn } from "../../internal/state/records/swarm.ts";
import { isStepOf, stepNameOf } from "../../internal/state/resource.ts";
import { machineOf } from "../machines/recorded.ts";
import { refuseIfDead } from "./refusals.ts";

// Pulumi deletes a dropped member's script on that member's host. A member that was `gone` in the
// last update is in neither list, and Pulumi does not dial its host.

export async function refuseDeadSwarmLeavers(
  swarm: string,
  staying: readonly string[],
): Promise<void> {
  const leavers = swarmLeaversIn(await recordedState(), swarm, staying);
  const names = leavers.map(({ nodeName }) => nodeName);
  await refuseDead("SwarmCluster", swarm, names);
}

export async function refuseDeadEtcdLeavers(
  cluster: string,
  staying: readonly string[],
): Promise<void> {
  const quorums = (await recordedState()).filter(
    (each) => stepNameOf(each) === `${cluster}-quorum`,
  );
  const members = EtcdQuorumRecord.readAll(quorums).flatMap((quorum) => quorum.members);
  const leavers = members.filter((name) => !staying.includes(name));
  if (quorums.length === 1) await refuseDead("EtcdMember", cluster, leavers);
}

async function refuseDead(
  component: string,
  cluster: string,
  leavers: readonly string[],
): Promise<void> {
  const steps = leavers.map((name) => `${cluster}-${name}`);
  const machines = (await recordedState())
    .filter((each) => steps.includes(stepNameOf(each)) && isStepOf(component, each))
    .flatMap((each) => machineOf(each) ?? []);
  // A host that Pulumi manages has no identity, and takes its scripts along.
  await Promise.all(machines.filter(({ identity }) => identity !== undefined).map(refuseIfDead));
}
