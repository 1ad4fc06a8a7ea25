import * as pulumi from "@pulumi/pulumi";
import { askHost } from "../../host/access/ask.ts";
import { lastRunOf, variablesUnchanged } from "../../host/access/lastRun.ts";
import { isGone } from "../../host/machines/host.ts";
import { USES } from "../../host/path/hostPorts.ts";
import type { PathEnd } from "../../host/path/testPath.ts";
import { failInStep } from "../../internal/pulumi/failingStep.ts";
import { connection, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { findingsInWords } from "../../internal/util/finding.ts";
import { PORTS } from "../../internal/util/ports.ts";
import type { SwarmNode } from "./settings.ts";

interface Join {
  readonly node: SwarmNode;
  readonly manager: SwarmNode;
  /** Known once the manager listens, and its guard admits the node. */
  readonly clusterId: pulumi.Output<string>;
  readonly dataPort: pulumi.Output<number>;
}

/** Fails the update if a firewall keeps a new node from the manager. The engine would only time out. */
export async function checkJoin(
  cluster: pulumi.Resource,
  name: string,
  { node, manager, clusterId, dataPort }: Join,
): Promise<void> {
  if (!connection() || pulumi.runtime.isDryRun() || isGone(node.host)) return;
  if (!(await valueIfKnown(clusterId))) return;
  const step = `${name}-${node.nodeName}`;
  const last = await lastRunOf(step, node.host, cluster);
  const membership = { CLUSTER: clusterId, ADDRESS: node.address };
  if (last && (await variablesUnchanged(last, Object.keys(membership), membership))) return;

  // Most runs do not need the parsers of firewall rules, which are slow to load.
  const { portFaults } = await import("../../host/path/testPath.ts");
  const needed = { port: `tcp/${PORTS.managers}`, use: USES.managers };
  const faults = await portFaults(await pathEndOf(node), await pathEndOf(manager), needed);
  if (faults.length === 0) return;
  const others = `tcp/${PORTS.gossip}, udp/${PORTS.gossip} and udp/${await valueIfKnown(dataPort)}`;
  const reason = `the path to the manager is blocked\n${findingsInWords(faults)}\nAlso needed, in both directions: ${others}`;
  await failInStep(cluster, `${step}-join`, `${node.nodeName} can join the swarm`, reason);
}

const pathEndOf = async ({ nodeName, address, host }: SwarmNode): Promise<PathEnd> => ({
  name: nodeName,
  address: (await valueIfKnown(address)) ?? "",
  async run(script) {
    const printed = await askHost(host, script);
    return typeof printed === "string" ? printed : undefined;
  },
});
