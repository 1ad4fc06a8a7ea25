import { onMachine } from "../../components/host/index.ts";
import {
  type FactScript,
  type Finding,
  readFacts,
  runScript,
  shellScript,
  textOf,
} from "../../components/internal/index.ts";
import type { RecordedNode } from "./recordedSwarms.ts";
import { STOP_MS } from "./removeContainer.ts";
import { step } from "./step.ts";
import type { SurvivingNode } from "./swarmReports.ts";

const ALONE = new URL("../../components/swarm/cluster/alone.sh", import.meta.url);
const DEAD_NODE = new URL("deadNode.sh", import.meta.url);

function runOn({ machine }: SurvivingNode, { call, ...script }: FactScript): Promise<string> {
  const text = shellScript([{ ...script, call: `set -e\n${call}` }]);
  return onMachine(machine, (shell) => runScript(shell, text, { timeoutMs: STOP_MS })).then(textOf);
}

/** The attachments of a dead node would keep a destroy from removing the overlays. */
export const deadNodeStep = ({ id, nodeName }: RecordedNode, manager: SurvivingNode): Finding =>
  step({
    id: "dead-node",
    what: `the swarm still lists the node ${nodeName}`,
    fix: `removes the node ${id} from that list`,
    repair: () =>
      runOn(manager, { script: DEAD_NODE, variables: { NODE: id }, call: "remove_node" }),
  });

export const aloneStep = (swarm: string, manager: SurvivingNode): Finding =>
  step({
    id: "majority-lost",
    what: `SwarmCluster "${swarm}" has lost the majority of its managers`,
    caution: `the containers of ${manager.nodeName} on the swarm's networks restart`,
    fix: `copies the swarm's data on ${manager.nodeName}, and makes that node the only manager; networks and services stay`,
    repair: () => runWithCopy(manager, "become_only_manager"),
  });

export const stepAsideStep = (node: SurvivingNode, manager: SurvivingNode): Finding =>
  step({
    id: "manager-aside",
    what: `the manager ${node.nodeName} has no quorum, and only ${manager.nodeName} can continue the swarm`,
    caution: `the engine of ${node.nodeName} restarts, and its containers on overlays stop until the next pulumi up`,
    fix: `copies the swarm's data on ${node.nodeName}, which then leaves the swarm until pulumi up`,
    repair: () => runWithCopy(node, "leave_with_backup"),
  });

async function runWithCopy(
  node: SurvivingNode,
  call: "become_only_manager" | "leave_with_backup",
): Promise<void> {
  const variables = { ADDRESS: node.address, DATA_ADDRESS: node.dataAddress };
  const printed = await runOn(node, { script: ALONE, variables, call });
  console.log(`The copy is in ${readFacts(printed).get("copy")}`);
}
