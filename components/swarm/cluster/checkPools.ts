import type * as pulumi from "@pulumi/pulumi";
import { lastRunOf, type Variables, variablesUnchanged } from "../../host/access/lastRun.ts";
import { isGone } from "../../host/machines/host.ts";
import { awaitDependencies, refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { NodeNetworksRecord, SwarmNodeRecord } from "../../internal/state/records/swarm.ts";
import {
  networksToRecord,
  overlapIn,
  refuseIncompleteSurvey,
  surveyNetworks,
} from "../network/nodeNetworks.ts";
import type { SwarmNode } from "./settings.ts";

interface DeclaredSwarm {
  readonly nodes: readonly SwarmNode[];
  readonly first: SwarmNode;
  readonly pools: pulumi.Output<string[]>;
  readonly variables: Variables;
  /** The names of the variables whose change replaces the swarm. */
  readonly identity: readonly string[];
}

/**
 * Throws if a swarm gets `pools` that overlap a network of a node. Returns the networks that
 * create.sh avoids for a swarm without pools. A swarm that exists keeps its pools.
 */
export async function checkPools(
  cluster: pulumi.Resource,
  name: string,
  { nodes, first, identity, variables, ...declared }: DeclaredSwarm,
  opts: pulumi.ComponentResourceOptions,
): Promise<pulumi.Input<readonly string[]>> {
  const lastRunOn = ({ nodeName, host }: SwarmNode) =>
    lastRunOf(`${name}-${nodeName}`, host, cluster);
  const pools = (await valueIfKnown(declared.pools)) ?? [];
  const deciding = pools.length > 0 ? SwarmNodeRecord.variables("pools") : identity;
  const last = (await Promise.all([first, ...nodes].map(lastRunOn))).find(Boolean);
  if (last && (await variablesUnchanged(last, deciding, variables)))
    return NodeNetworksRecord.read(await lastRunOn(first))?.nodeNetworks ?? [];

  // A dependency may start the hosts.
  await awaitDependencies(cluster, opts);
  const alive = nodes.filter(({ host }) => !isGone(host));
  const survey = await surveyNetworks(
    alive.map(({ nodeName, host }) => ({ name: nodeName, host })),
  );
  const isMadeByOtherStack = !last && survey.hasSwarm;
  if (!isMadeByOtherStack) {
    const overlap = overlapIn(survey, pools);
    if (overlap) {
      throw refusal(
        `swarm ${name}: the pool ${overlap}, which an overlay would hide from its containers. ` +
          "Choose other pools, or set none",
      );
    }
    refuseIncompleteSurvey(survey, `swarm ${name}`);
  }
  return pools.length > 0 ? [] : networksToRecord(survey);
}
