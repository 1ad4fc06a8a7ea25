import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { connection } from "./connection.ts";

export const CONTAINER_TYPE = "docker:index/container:Container";

/** A container as the state had it when this run began. */
export interface Recorded extends Partial<pulumi.Unwrap<docker.ContainerArgs>> {
  readonly urn: string;
  readonly id: string;
}

interface Resource {
  readonly type: string;
  readonly outputs: Omit<Recorded, "urn">;
}

/** By the run's connection to Pulumi: with the Automation API one process has many runs. */
const runs = new WeakMap<object, Promise<readonly Recorded[]>>();

/** The containers in the stack's state. It is read once in a run. */
export function recordedContainers(): Promise<readonly Recorded[]> {
  const run = connection()?.run;
  if (!run) return Promise.resolve([]);
  const containers = runs.get(run) ?? read();
  runs.set(run, containers);
  return containers;
}

async function read(): Promise<readonly Recorded[]> {
  const [organization, stack] = [pulumi.getOrganization(), pulumi.getStack()];
  // Self-managed backends have this one organization, and older ones refuse a qualified name.
  const stackName = organization === "organization" ? stack : `${organization}/${pulumi.getProject()}/${stack}`;
  // A function of Pulumi's built-in provider. The SDK has no wrapper for it, and no other way to the old state.
  const answer = await pulumi.runtime.invoke("pulumi:pulumi:readStackResourceOutputs", { stackName });
  // The SDK wraps the whole answer as a secret if any part is one.
  return Object.entries<Resource>(pulumi.runtime.unwrapRpcSecret(answer.outputs))
    .filter(([, { type, outputs }]) => type === CONTAINER_TYPE && outputs.id)
    .map(([urn, { outputs }]) => ({ ...outputs, urn }));
}
