import type * as pulumi from "@pulumi/pulumi";
import { askHost } from "../host-access/ask.ts";
import { lastRunOf, resourceNameOf } from "../host-access/lastRun.ts";
import { upCommand } from "../lib/pulumi/commandLines.ts";
import { refusal } from "../lib/pulumi/sdk.ts";
import { nodesListedBy } from "../machines/clusters.ts";
import { type Host, isGone } from "../machines/host.ts";
import { leaveStep } from "./addresses.ts";
import type { HostedNode } from "./settings.ts";

const OWN_NODE = `docker info --format '{{.Swarm.NodeID}} {{range .Swarm.RemoteManagers}}{{.NodeID}} {{end}}' </dev/null`;
const ALL_NODES = "docker node ls --quiet </dev/null";

/**
 * Throws if a host returns whose node the managers have removed. Its engine would wait for the
 * managers for ever. If a host cannot be asked, node.sh reports that host.
 */
export async function refuseRemovedNodes(
  cluster: pulumi.Resource,
  name: string,
  nodes: readonly HostedNode[],
): Promise<void> {
  const manager = nodes.find(({ role }) => role === "manager");
  if (!manager || isGone(manager.host)) return;
  const lastRun = (step: string, host: Host) =>
    lastRunOf(resourceNameOf(`${name}-${step}`, host), host, cluster);
  const roles = await lastRun("roles", manager.host);
  if (!roles) return;
  const listed = nodesListedBy({ urn: roles.urn, outputs: roles }).map(({ nodeName }) => nodeName);

  const removed: HostedNode[] = [];
  for (const node of nodes.filter(({ host }) => !isGone(host))) {
    const hasStayed = listed.includes(node.nodeName) && (await lastRun(node.nodeName, node.host));
    if (!hasStayed && (await isRemoved(node, manager))) removed.push(node);
  }
  if (removed.length === 0) return;
  const names = removed.map(({ nodeName }) => nodeName).join(", ");
  const lines = [
    `the swarm has removed the node of ${names}, whose engine must leave before it can join again. That keeps all data:`,
    ...removed.map(leaveStep),
    `  ${upCommand()}`,
  ];
  throw refusal(lines.join("\n"));
}

async function isRemoved(node: HostedNode, manager: HostedNode): Promise<boolean> {
  const own = await askHost(node.host, OWN_NODE);
  if (typeof own !== "string" || own === "") return false;
  const all = await askHost(manager.host, ALL_NODES);
  if (typeof all !== "string") return false;
  const [id = "", ...managerIds] = own.split(" ");
  const ids = all.split("\n");
  return !ids.includes(id) && managerIds.some((each) => ids.includes(each));
}
