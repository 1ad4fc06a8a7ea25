import { type Finding, hostOf } from "../../../components/internal/index.ts";
import { etcdStorageProblems, readEtcdStorage } from "../../hosts/etcd/room.ts";
import { etcdStopped } from "../../hosts/etcd.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import { NO_IMAGE, swarmTasks } from "../../hosts/swarm.ts";
import { swarmMembership } from "../../hosts/swarmMembership.ts";
import { stepRepairedByUpdate } from "../../recovery/step.ts";
import type { CheckResult } from "../../verify/checks/verify.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { lostNetworks } from "../../verify/findings/container.ts";
import {
  contextOf,
  type EnvironmentContext,
  environmentHost,
} from "../../verify/findings/context.ts";
import { damagedMembers, memberSessions } from "./members.ts";

/**
 * Returns plan steps that describe the drift that `pulumi up` will repair. The steps are only
 * informative: the update also repairs drift on a host that could not be inspected.
 */
export async function driftSteps(
  environment: string,
  outputs: Outputs,
  failed: readonly CheckResult[],
): Promise<Finding[]> {
  const context = contextOf(environment, outputs);
  const resultsOfKinds = (...kinds: string[]) =>
    failed.filter(({ check }) => kinds.includes(check.kind)).map(({ actual }) => actual);
  const [stopped, damaged, detached, left, imageless] = await Promise.all([
    stoppedMembers(context),
    damagedMembers(memberSessions(environment, outputs)),
    detachedContainers(context),
    nodesThatLeft(context),
    servicesWithoutImage(context, failed),
  ]);
  return [
    ...stepRepairedByUpdate("member-stopped", "members of etcd that do not run", stopped),
    ...stepRepairedByUpdate(
      "member-lost",
      "etcd members that cannot use their data, and will keep a copy and join anew",
      damaged,
    ),
    ...stepRepairedByUpdate(
      "container-detached",
      "containers that are no longer on their networks",
      detached,
    ),
    ...stepRepairedByUpdate("node-left", "nodes that have left the swarm", left),
    ...stepRepairedByUpdate("swarm-nodes", "nodes of the swarm", resultsOfKinds("swarmNodes")),
    ...stepRepairedByUpdate(
      "image-missing",
      "services whose image is missing on a node",
      imageless,
    ),
    ...stepRepairedByUpdate(
      "swarm-parts",
      "networks and services of the swarm",
      resultsOfKinds("swarmNetwork", "swarmService"),
    ),
  ];
}

async function stoppedMembers({ environment, outputs }: EnvironmentContext): Promise<string[]> {
  const perMember = memberSessions(environment, outputs).map(async (member) => {
    const { name, session } = member;
    const room = (await etcdStopped(member)) && (await readEtcdStorage(session, name, [member]));
    return room && etcdStorageProblems(room).length === 0 ? name : [];
  });
  return (await Promise.all(perMember)).flat();
}

async function detachedContainers(context: EnvironmentContext): Promise<string[]> {
  const containers = context.outputs.topology.nodes.filter(({ kind }) => kind === "container");
  const perContainer = containers.map(async ({ id, name }) => {
    const host = environmentHost(context, hostOf(id));
    const networks = await ignoreProbeError(lostNetworks(context, host, name));
    return networks?.length ? `${name} on ${host.name} (${networks.join(", ")})` : [];
  });
  return (await Promise.all(perContainer)).flat();
}

async function nodesThatLeft(context: EnvironmentContext): Promise<string[]> {
  const names = new Set(
    context.outputs.checks.flatMap((check) =>
      check.kind === "swarmNodes" ? Object.keys(check.expect) : [],
    ),
  );
  const perNode = [...names].map(async (name) => {
    const membership = await swarmMembership(environmentHost(context, name).session);
    return membership.kind === "left" ? name : [];
  });
  return (await Promise.all(perNode)).flat();
}

async function servicesWithoutImage(
  context: EnvironmentContext,
  failed: readonly CheckResult[],
): Promise<string[]> {
  const perCheck = failed.map(async ({ check }) => {
    if (check.kind !== "swarmService") return [];
    const tasks = await ignoreProbeError(
      swarmTasks(environmentHost(context, check.on).session, check.service),
    );
    return tasks?.some(({ problem }) => NO_IMAGE.test(problem)) ? check.service : [];
  });
  return (await Promise.all(perCheck)).flat();
}
