import type * as pulumi from "@pulumi/pulumi";
import type { SshHost } from "../../host-script/HostScript.ts";

/**
 * The resource of this program that last had its turn at a network or an engine. The next one
 * depends on it: Pulumi creates and removes all others at the same time. A resource depends on
 * earlier ones only, so this order never contradicts the program's own.
 */
const turns = new WeakMap<object, pulumi.Resource>();

/** For `dependsOn`: what had its turn at `place` before. A plain name does not count as a place. */
export const lastInChain = (place: unknown): pulumi.Resource[] => {
  const previous = isPlace(place) ? turns.get(place) : undefined;
  return previous ? [previous] : [];
};

export const appendToChain = (place: unknown, resource: pulumi.Resource): void => {
  if (isPlace(place)) turns.set(place, resource);
};

const isPlace = (value: unknown): value is object => typeof value === "object" && value !== null;

/** The place of a host's engine: a practice node has two hosts, one for each of its users. */
export const engineChainKey = ({ resource, connection }: SshHost): object => resource ?? connection;
