import { failureTolerance } from "../../../components/etcd/index.ts";
import {
  type Facts,
  type Finding,
  isStepOf,
  readFacts,
  type StoredResource,
  shellScript,
  stepNameOf,
} from "../../../components/internal/index.ts";
import { failWith, LabError } from "../../hosts/errors.ts";
import { runWithin } from "../../hosts/overSsh.ts";
import { hostNamed, hostSessions } from "../../hosts/sshSessions.ts";
import { managersOf } from "../../hosts/swarm.ts";
import { step, stepOn } from "../../recovery/step.ts";
import { environmentOwnerMark } from "../../verify/declared/ours.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { readOutputs } from "../state/outputs.ts";
import { pulumi, replace } from "../state/pulumi.ts";
import { readExport, urnsOf } from "../state/stackExport.ts";
import { type FoundSwarm, lanAddress, type NodeState } from "./swarmNodes.ts";

const SCRIPTS = {
  become_only_manager: new URL("../../../components/swarm/cluster/alone.sh", import.meta.url),
  rejoin_swarm: new URL("../../../components/swarm/cluster/rejoin.sh", import.meta.url),
  leave_swarm: new URL("../../../components/swarm/cluster/membership.sh", import.meta.url),
};
/** The time limit of one call to such a function, before scaling by the host's slowness. */
const NODE_MS = 240_000;
/** How long to wait for a promoted swarm node to start working as a manager. */
const ROLE_MS = 60_000;

/**
 * Returns the steps that repair a swarm after nodes or managers were lost, so that `pulumi up` can
 * rejoin every node. If recreating the swarm could destroy its only data, the result also has a
 * finding that forbids recreating the swarm (see {@link forbidsSwarmRecreation}).
 */
export function swarmLossSteps(environment: string, swarm: FoundSwarm | undefined): Finding[] {
  if (!swarm) return [];
  const { managers, states, hasQuorum, off, demoted, gone } = swarm;
  const all = [...states.keys()];
  const inState = (names: readonly string[], ...wanted: NodeState[]) =>
    names.filter((name) => wanted.includes(states.get(name) ?? "silent"));
  // A locked manager has the swarm's data, so nothing counts as lost until the manager is unlocked.
  const locked = inState(all, "locked");
  if (locked.length > 0)
    return stepOn(locked, {
      id: "swarm-locked",
      what: `managers that have restarted with autolock, and are locked: ${locked.join(", ")}`,
      fix: `docker swarm unlock on each, then npx lab recover ${environment}`,
    });
  const first = managers.find((name) => !gone.includes(name));
  if (first === undefined) return withoutManagers(environment, swarm);
  const lost = inState(managers, "left", "removed");
  const [survivor, ...others] = inState(managers, "member");
  const hasSurvivor = survivor !== undefined;
  const needsNewCluster =
    hasSurvivor && !hasQuorum && lost.length > failureTolerance(managers.length);
  // A node that has swarm data but cannot take part in the swarm is "excluded". Force such nodes to
  // leave only while the swarm has a quorum, because otherwise one may have the last copy of the
  // swarm's data.
  const excluded = hasQuorum ? inState(all, "excluded") : [];
  const mustFirstRejoin = hasSurvivor && (lost.includes(first) || excluded.includes(first));
  const holders =
    hasQuorum || needsNewCluster
      ? inState(managers, "other-swarm")
      : inState(managers, "member", "other-swarm", "excluded", "silent");
  const isSwarmLost = !hasSurvivor && holders.length === 0 && states.get(first) === "left";

  const steps: Finding[] = [];
  if (needsNewCluster) steps.push(newClusterStep(environment, survivor, others, lost));
  if (mustFirstRejoin && off.includes(first)) steps.push(recreateNodeStep(environment, first));
  if (excluded.length > 0) steps.push(leaveStep(environment, excluded));
  if (mustFirstRejoin) steps.push(rejoinStep(environment, first));
  if (demoted.includes(first)) steps.push(promoteStep(environment, first));
  if (isSwarmLost) steps.push(newSwarmStep(environment, first));
  return [...steps, ...heldBy(environment, holders)];
}

const newClusterStep = (
  environment: string,
  survivor: string,
  others: readonly string[],
  lost: readonly string[],
): Finding =>
  step({
    id: "majority-lost",
    on: survivor,
    what: `no quorum of managers: ${lost.join(", ")} lost their data, so a majority cannot be restored`,
    fix:
      `copies the managers' data on ${survivor}, then ` +
      "docker swarm init --force-new-cluster makes that node the only manager; " +
      "services and networks are kept, and the other nodes join again",
    repair: () => forceNewCluster(environment, survivor, others),
  });

const recreateNodeStep = (environment: string, first: string): Finding =>
  step({
    id: "node-stopped",
    on: first,
    what: `the practice node ${first} is gone`,
    fix: "npx pulumi up --target recreates the node",
    repair: () => recreate(environment, first),
  });

const leaveStep = (environment: string, excluded: readonly string[]): Finding =>
  step({
    id: "node-excluded",
    on: excluded.join(", "),
    what: `engines whose swarm node is damaged or unknown to the managers: ${excluded.join(", ")}`,
    fix: "docker swarm leave --force on these nodes; the managers have a quorum, so no swarm data is lost",
    repair: () => leave(environment, excluded),
  });

const rejoinStep = (environment: string, first: string): Finding =>
  step({
    id: "first-manager-left",
    on: first,
    what: `${first}, which lets the other nodes into the swarm, is not in a swarm itself`,
    fix: `${first} joins the swarm again through another manager`,
    repair: () => rejoin(environment, first),
  });

const promoteStep = (environment: string, first: string): Finding =>
  step({
    id: "first-manager-demoted",
    on: first,
    what: `${first}, which gives the other nodes their roles, is not a manager`,
    fix: "docker node promote on another manager",
    repair: () => promote(environment, first),
  });

const newSwarmStep = (environment: string, first: string): Finding =>
  step({
    id: "swarm-lost",
    on: first,
    what: "all managers have left the swarm, and its data is gone",
    fix: "npx pulumi up --replace creates a new swarm, with the lab's networks and services; volumes are kept",
    repair: async () =>
      replace(environment, urnsOf(nodeScriptsOf(first, (await readExport(environment)).resources))),
  });

/**
 * Returns the steps for a swarm whose manager hosts are all marked as gone. The swarm is recreated
 * only if every remaining node is a worker, because a node that was promoted by hand may still have
 * the swarm's data.
 */
function withoutManagers(
  environment: string,
  { managers, states, workers }: FoundSwarm,
): Finding[] {
  const members = [...states]
    .filter(([, state]) => state !== "left" && state !== "removed")
    .map(([name]) => name);
  const holders = members.filter((name) => !workers.includes(name));
  if (holders.length > 0) return heldBy(environment, holders);
  return stepOn(members, {
    id: "managers-gone",
    what: `the swarm's data is gone with its managers: ${managers.join(", ")}`,
    fix:
      `docker swarm leave --force on ${members.join(", ")}, so that the update ` +
      "creates a new swarm there; volumes are kept",
    repair: () => leave(environment, members),
  });
}

const heldBy = (environment: string, holders: readonly string[]): Finding[] =>
  stepOn(holders, {
    id: "swarm-held",
    what: `the swarm is not recreated, because its data may be on ${holders.join(", ")} only`,
    fix:
      "start the managers on these hosts (docker info says what is wrong), or if " +
      "the data is not needed, " +
      `docker swarm leave --force on each, then npx lab recover ${environment}`,
  });

/** True for the finding that allows every repair except recreating the swarm. */
export const isSwarmHeld = ({ id }: Finding): boolean => id === "swarm-held";

export const forbidsSwarmRecreation = (finding: Finding): boolean =>
  isSwarmHeld(finding) || finding.id === "swarm-locked";

async function forceNewCluster(
  environment: string,
  survivor: string,
  others: readonly string[],
): Promise<void> {
  const outputs = await readOutputs(environment);
  const copy = (await onNode(outputs, survivor, "become_only_manager")).get("copy");
  console.log(`${survivor} is the only manager of the swarm; the old data is in ${copy} there`);
  // After `swarm init --force-new-cluster`, the other managers still belong to the old Raft
  // cluster, so they must leave the swarm before they can rejoin.
  await leave(environment, others);
}

async function leave(environment: string, names: readonly string[]): Promise<void> {
  const outputs = await readOutputs(environment);
  for (const name of names) await onNode(outputs, name, "leave_swarm");
}

async function recreate(environment: string, name: string): Promise<void> {
  if ((await pulumi(environment, ["up", "--refresh", "--target", "**PracticeNodes$**"])) === 0)
    return;
  throw new LabError(
    `${name} could not be recreated; fix the errors above, then npx lab recover ${environment}`,
  );
}

/**
 * Tries a command on each swarm manager except the one named `first`, until the command succeeds.
 * Returns that manager and the command's output.
 */
async function onOtherManager(
  environment: string,
  outputs: Outputs,
  first: string,
  command: readonly string[],
) {
  const sessions = hostSessions(outputs.hosts);
  const managers = outputs.checks.flatMap((check) =>
    check.kind === "swarmNodes" ? managersOf(check) : [],
  );
  for (const manager of managers.filter((name) => name !== first)) {
    const printed = await sessions(manager).runOrUndefined(command);
    if (printed !== undefined) return { manager, printed };
  }
  throw new LabError(
    `no other manager responds to repair ${first}; start the managers, then ` +
      `npx lab recover ${environment}`,
  );
}

/**
 * Rejoins the first manager, through which nodes normally join, to the swarm by way of another
 * manager. The join token is a secret, so it is passed in the text of the remote script and never
 * as a command-line argument.
 */
async function rejoin(environment: string, first: string): Promise<void> {
  const outputs = await readOutputs(environment);
  const token = ["docker", "swarm", "join-token", "--quiet", "manager"];
  const { manager, printed: TOKEN } = await onOtherManager(environment, outputs, first, token);
  await onNode(outputs, first, "rejoin_swarm", {
    TOKEN,
    JOIN: lanAddress(outputs, manager),
    STACK: environmentOwnerMark(environment),
  });
}

async function promote(environment: string, first: string): Promise<void> {
  const outputs = await readOutputs(environment);
  const session = hostSessions(outputs.hosts)(first);
  const id = await session.run(["docker", "info", "--format", "{{.Swarm.NodeID}}"]);
  await onOtherManager(environment, outputs, first, ["docker", "node", "promote", id]);
  await session.run(["sh", "-c", "until docker node ls --quiet; do sleep 0.5; done"], ROLE_MS);
}

/** Finds the resources in a Pulumi state whose script joins the named host to the swarm. */
const nodeScriptsOf = (name: string, resources: readonly StoredResource[]): StoredResource[] =>
  resources.filter(
    (each) => isStepOf("SwarmCluster", each) && stepNameOf(each) === `swarm-${name}`,
  );

/** Runs one function of the swarm's scripts on the named host, and returns the facts it prints. */
async function onNode(
  outputs: Outputs,
  name: string,
  verb: keyof typeof SCRIPTS,
  variables: Readonly<Record<string, string>> = {},
): Promise<Facts> {
  const access = hostNamed(outputs.hosts, name);
  const address = lanAddress(outputs, name);
  const all = { ADDRESS: address, DATA_ADDRESS: address, ...variables };
  const script = shellScript([{ script: SCRIPTS[verb], variables: all, call: `set -e\n${verb}` }]);
  const printed = await runWithin(access, script, NODE_MS).catch(failWith(`${name}: `));
  return readFacts(printed);
}
