import { type FactScript, readFacts, shellScript } from "../../components/host-script/facts.ts";
import { runScript, textOf } from "../../components/host-script/hostShell.ts";
import type { Finding } from "../../components/lib/util/finding.ts";
import { onMachine } from "../../components/machines/knock.ts";
import type { RecordedNode } from "./recordedSwarms.ts";
import { STOP_MS } from "./removeContainer.ts";
import { step } from "./step.ts";
import type { SurvivingNode } from "./swarmReports.ts";

const ALONE = new URL("../../components/swarm-cluster/alone.sh", import.meta.url);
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
    async repair() {
      const variables = { ADDRESS: manager.address, DATA_ADDRESS: manager.dataAddress };
      const printed = await runOn(manager, { script: ALONE, variables, call: "go_alone" });
      console.log(`The copy is in ${readFacts(printed).get("copy")}`);
    },
  });

/** A former manager cannot follow the manager that has gone on alone. */
export const strandedManagerStep = (node: SurvivingNode, manager: SurvivingNode): Finding =>
  step({
    id: "manager-stranded",
    what: `${node.nodeName} is no manager of the swarm that ${manager.nodeName} continues`,
    caution: `the engine of ${node.nodeName} restarts, and its containers on overlays stop until the next pulumi up`,
    fix: `${node.nodeName} leaves, so that pulumi up can join that node again`,
    repair: () => runOn(node, { script: ALONE, call: "leave_former_swarm" }),
  });
