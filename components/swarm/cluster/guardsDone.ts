import { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { construct } from "../../internal/pulumi/construct.ts";
import type { SwarmNode } from "./settings.ts";

/**
 * Declares the step `NAME-guarded`, which runs nothing and waits for all guards, because the other
 * nodes must admit a node before it joins. Returns a function that lists what a node must wait for.
 */
export function declareGuardsDone(
  cluster: pulumi.Resource,
  name: string,
  guards: ReadonlyMap<SwarmNode, pulumi.Resource>,
): (node: SwarmNode) => pulumi.Resource[] {
  if (guards.size === 0) return () => [];
  // Pulumi orders deletions only through resources that it deletes too. So the step is replaced when
  // the nodes change, and a node then leaves before the other guards stop admitting the node.
  const triggers = [...guards.keys()].map(({ nodeName }) => nodeName).sort();
  const dependsOn = [...guards.values()];
  // The step holds nothing, and must not keep a protected swarm from getting a node.
  const options = { parent: cluster, dependsOn, deleteBeforeReplace: false, protect: false };
  const done = construct(local.Command, `${name}-guarded`, { triggers }, options);
  return (node) => [done, guards.get(node) ?? []].flat();
}
