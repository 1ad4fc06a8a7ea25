import type * as pulumi from "@pulumi/pulumi";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { HostScript } from "../../host/HostScript.ts";
import { type Host, isGone } from "../../host/machines/host.ts";
import { SwarmHandoverRecord } from "../../internal/state/records/swarm.ts";
import type { SwarmNode } from "./settings.ts";
import { recordOfNode } from "./survivors.ts";

// A first manager on a new machine joins as a manager, and must then reach the swarm's leader. The
// former first manager may still lead, and its port guard does not admit the new machine. So a
// manager that stays demotes the former managers first.

export interface Handover {
  readonly cluster: pulumi.Resource;
  readonly name: string;
  readonly nodes: readonly SwarmNode[];
  readonly first: SwarmNode;
  readonly readyTimeoutSec: number;
  readonly stepOptions: pulumi.CustomResourceOptions;
}

/** `number` is the number of the new machine's step in rejoin.ts. */
export async function declareHandover(
  handover: Handover,
  number: number,
  manager: Host,
): Promise<HostScript> {
  const stayingIds = (await stayingNodes(handover)).flatMap(({ id }) => id ?? []);
  return declareStep(handover, number, manager, stayingIds);
}

/** Declares the recorded step again while its machine stays, so that later runs change nothing. */
export async function repeatHandover(
  handover: Handover,
  number: number,
): Promise<HostScript | undefined> {
  if (number === 0) return undefined;
  for (const { node } of await stayingNodes(handover)) {
    const last = await lastRunOf(stepName(handover, number), node.host, handover.cluster);
    const recorded = SwarmHandoverRecord.read(last);
    if (recorded && node !== handover.first)
      return declareStep(handover, number, node.host, recorded.stayingIds);
  }
  return undefined;
}

async function stayingNodes({ cluster, name, nodes }: Handover) {
  const records = await Promise.all(nodes.map((node) => recordOfNode(cluster, name, node)));
  return records.filter(
    ({ node, isOnRecordedMachine }) => isOnRecordedMachine && !isGone(node.host),
  );
}

const stepName = ({ name, first }: Handover, number: number): string =>
  `${name}-handover-to-${first.nodeName}-${number}`;

function declareStep(
  handover: Handover,
  number: number,
  host: Host,
  stayingIds: readonly string[],
): HostScript {
  const variables = {
    ...SwarmHandoverRecord.write({ stayingIds }),
    WITHIN: String(handover.readyTimeoutSec),
  };
  const args = { host, script: new URL("handover.sh", import.meta.url), variables };
  const options = { ...handover.stepOptions, retainOnDelete: true };
  return new HostScript(stepName(handover, number), args, options);
}
