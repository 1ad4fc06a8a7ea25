import type * as pulumi from "@pulumi/pulumi";
import type { SshHost } from "../machines/host.ts";

/**
 * The last resource in the dependency chain of each network or engine. Pulumi creates and deletes
 * independent resources in parallel, so each resource in a chain depends on the previous resource
 * to run in sequence. A resource only depends on resources that were declared earlier, so a chain
 * never conflicts with the program's own dependencies.
 */
const lastResources = new WeakMap<object, pulumi.Resource>();

/**
 * Returns the last resource in the dependency chain of a network or engine, for `dependsOn`. Chains
 * are keyed by JavaScript object, so for a network that is named by a plain string the list is
 * empty.
 */
export const lastInChain = (place: unknown): pulumi.Resource[] => {
  const previous = isChainKey(place) ? lastResources.get(place) : undefined;
  return previous ? [previous] : [];
};

export const appendToChain = (place: unknown, resource: pulumi.Resource): void => {
  if (isChainKey(place)) lastResources.set(place, resource);
};

const isChainKey = (value: unknown): value is object => typeof value === "object" && value !== null;

/**
 * Returns the key of the dependency chain for a host's engine. The host object cannot be the key,
 * because a practice node has two host objects, one for each SSH user.
 */
export const engineChainKey = ({ resource, connection }: SshHost): object => resource ?? connection;
