import type * as pulumi from "@pulumi/pulumi";
import { askHost } from "../../host/access/ask.ts";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { isGone } from "../../host/machines/host.ts";
import { upCommand } from "../../internal/pulumi/commandLines.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { probesOn } from "../../internal/pulumi/probing.ts";
import { refusal } from "../../internal/pulumi/sdk.ts";
import { SwarmNodeRecord, SwarmRolesRecord } from "../../internal/state/records/swarm.ts";
import type { ScriptRun } from "../../internal/state/scriptRun.ts";
import { leaveStep } from "./addresses.ts";
import type { SwarmNode } from "./settings.ts";

// The engine of a node that the managers have removed would wait for the managers for ever.

const OWN_NODE = `docker info --format '{{.Swarm.ControlAvailable}} {{.Swarm.NodeID}} {{range .Swarm.RemoteManagers}}{{.NodeID}} {{end}}' </dev/null`;
const ALL_NODES = "docker node ls --quiet </dev/null";

interface RemovedNode {
  readonly id: string;
  readonly isManager: boolean;
}

/**
 * Returns the variable REMOVED of node.sh, by the node's name. That script lets a worker of this
 * stack join again. Throws for any other removed node, whose engine may have the only copy of a
 * swarm, or be somebody else's. If a host cannot be asked, node.sh reports that host.
 */
export async function findRemovedNodes(
  cluster: pulumi.Resource,
  name: string,
  nodes: readonly SwarmNode[],
): Promise<ReadonlyMap<string, string>> {
  const manager = nodes.find(({ role }) => role === "manager");
  const roles = manager && (await lastRunOf(`${name}-roles`, manager.host, cluster));
  const removalOf = manager && roles && removalFinder(manager, roles);

  const variables = new Map<string, string>();
  const refused: SwarmNode[] = [];
  for (const node of nodes.filter((each) => each !== manager)) {
    const last = await lastRunOf(`${name}-${node.nodeName}`, node.host, cluster);
    // Another value would make the next update run node.sh again.
    variables.set(node.nodeName, SwarmNodeRecord.read(last)?.removedId ?? "");
    const removed = await removalOf?.(node, last);
    if (!removed) continue;
    if (!last || removed.isManager) {
      refused.push(node);
      continue;
    }
    variables.set(node.nodeName, removed.id);
    const plan = "so its engine restarts with its containers, and joins again";
    await logWarning(`the swarm has removed the node of ${node.nodeName}, ${plan}`, cluster);
  }
  if (refused.length > 0) throw refusal(messageFor(refused));
  return variables;
}

function messageFor(removed: readonly SwarmNode[]): string {
  const names = removed.map(({ nodeName }) => nodeName).join(", ");
  const lines = [
    `the swarm has removed the node of ${names}, whose engine must leave before it can join again. That keeps all data:`,
    ...removed.map(leaveStep),
    `  ${upCommand()}`,
  ];
  return lines.join("\n");
}

/** The state cannot rule a removal out, because the run that has removed a node may be unrecorded. */
function removalFinder(manager: SwarmNode, roles: ScriptRun) {
  const listed = SwarmRolesRecord.read(roles)?.nodes.map(({ nodeName }) => nodeName) ?? [];
  let listing: ReturnType<typeof askHost> | undefined;

  return async (node: SwarmNode, last: ScriptRun | undefined): Promise<RemovedNode | undefined> => {
    if (isGone(manager.host) || isGone(node.host)) return undefined;
    if (!probesOn() && last && listed.includes(node.nodeName)) return undefined;
    listing ??= askHost(manager.host, ALL_NODES);
    const all = await listing;
    if (typeof all !== "string") return undefined;
    const ids = all.split("\n");
    const recordedId = SwarmNodeRecord.read(last)?.id;
    if (recordedId && ids.includes(recordedId)) return undefined;

    const own = await askHost(node.host, OWN_NODE);
    if (typeof own !== "string") return undefined;
    const [manages, id = "", ...managerIds] = own.split(" ");
    const isRemoved = !ids.includes(id) && managerIds.some((each) => ids.includes(each));
    return isRemoved ? { id, isManager: manages !== "false" } : undefined;
  };
}
