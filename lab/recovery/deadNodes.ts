import { setTimeout } from "node:timers/promises";
import { runCommand } from "../../components/host-script/hostShell.ts";
import { type Finding, warning } from "../../components/lib/util/finding.ts";
import { errorTail } from "../../components/lib/util/run.ts";
import {
  type ListedNode,
  nodesListedBy,
  swarmNodeIdOf,
} from "../../components/machines/clusters.ts";
import { onMachine } from "../../components/machines/knock.ts";
import { type Machine, machineOf } from "../../components/machines/recorded.ts";
import { LabError } from "../hosts/errors.ts";
import type { StateResource } from "./state.ts";
import { step } from "./step.ts";

const COMMAND_MS = 60_000;
/** A manager needs up to 17 s to miss a node, and a few seconds to carry out a demotion. */
const PATIENCE_MS = 30_000;
const PAUSE_MS = 2_000;

const dockerNode = (manager: Machine, ...args: readonly string[]): Promise<string> =>
  onMachine(manager, (shell) =>
    runCommand(shell, ["docker", "node", ...args], { timeoutMs: COMMAND_MS }),
  );

/**
 * Returns steps that take the nodes of lost machines out of their swarms. The attachments of a dead
 * node would keep a destroy from removing the overlays. Throws if a swarm still hears from a node.
 */
export async function deadNodeSteps(
  state: readonly StateResource[],
  forgotten: readonly StateResource[],
): Promise<Finding[]> {
  const lostIds = forgotten.map(swarmNodeIdOf);
  const steps: Finding[] = [];
  for (const nodes of state.map(nodesListedBy)) {
    const managerIds = nodes
      .filter(({ id, role }) => role === "manager" && !lostIds.includes(id))
      .map(({ id }) => id);
    const script = state.find((each) => managerIds.includes(swarmNodeIdOf(each) ?? ""));
    const manager = script && machineOf(script);
    if (!manager) continue;
    for (const node of nodes.filter(({ id }) => lostIds.includes(id)))
      steps.push(...(await removalOf(node, manager)));
  }
  return steps;
}

async function removalOf({ id, nodeName, role }: ListedNode, manager: Machine): Promise<Finding[]> {
  const read = (field: string) =>
    dockerNode(manager, "ls", "--filter", `id=${id}`, "--format", `{{.${field}}}`);
  const status = await settled(
    () => read("Status"),
    (text) => text !== "Ready",
  ).catch((error: Error) => error);
  if (status instanceof Error) {
    const what = `cannot ask the swarm's manager about the node ${nodeName}: ${errorTail(status, 1)}`;
    return [warning("dead-node", what, "the next pulumi up removes the node")];
  }
  if (status === "") return [];
  if (status === "Ready")
    throw new LabError(
      `${nodeName} is not lost: the swarm's manager still hears from that node. ` +
        "If the host has a new address or host key, correct the settings, and run pulumi up",
    );
  const repair = async (): Promise<void> => {
    if (role === "manager" && (await read("ManagerStatus")) !== "") {
      await dockerNode(manager, "demote", id);
      await settled(
        () => read("ManagerStatus"),
        (text) => text === "",
      );
    }
    await dockerNode(manager, "rm", "--force", id);
  };
  const what = `the swarm still lists the node ${nodeName}`;
  return [step({ id: "dead-node", what, fix: `removes the node ${id} from that list`, repair })];
}

/** Returns the first final answer, or else the last answer. */
async function settled(
  read: () => Promise<string>,
  isFinal: (text: string) => boolean,
): Promise<string> {
  const end = Date.now() + PATIENCE_MS;
  let text = await read();
  while (!isFinal(text) && Date.now() < end) {
    await setTimeout(PAUSE_MS);
    text = await read();
  }
  return text;
}
