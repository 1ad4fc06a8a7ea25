import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { childUrn, nameIn } from "../util/urn.ts";
import {
  connection,
  keepResourcesOnError,
  perRun,
  readState,
  type StoredResource,
  valueIfKnown,
} from "./sdk.ts";

/**
 * A resource as the state had it when this run began. Its secrets are plain: do not pass them on to
 * a resource.
 */
export type RecordedResource<Outputs> = Partial<Outputs> & { readonly urn: string };

const READ_ATTEMPTS = 20;

/**
 * The stack's state as this run began. If it cannot be read the run ends, because a resource that
 * seems new would lose its data.
 */
export const recordedState = perRun(async (): Promise<readonly StoredResource[]> => {
  if (!connection()) return [];
  keepResourcesOnError();
  for (let attempt = 1; ; attempt += 1) {
    const state = await readState().catch((error: Error) => error);
    if (!(state instanceof Error)) return state;
    // A file backend fails a read that meets one of this run's own writes.
    if (attempt === READ_ATTEMPTS || !state.message.includes("failed to load checkpoint")) {
      throw new pulumi.RunError(`cannot read the stack's state: ${state.message}`);
    }
    await setTimeout(10 * attempt);
  }
});

const byUrn = perRun(
  async () =>
    new Map((await recordedState()).map(({ urn, outputs }) => [urn, { ...outputs, urn }])),
);

/**
 * What the state has for a child whose name is its parent's and a suffix. `parents` are the URNs
 * that the parent may have there.
 */
export async function recordedChild<Outputs>(
  parents: readonly string[],
  type: string,
  suffix = "",
): Promise<RecordedResource<Outputs> | undefined> {
  const all = await byUrn();
  return parents
    .map((parent) => all.get(childUrn(parent, type, nameIn(parent) + suffix)))
    .find(Boolean) as RecordedResource<Outputs> | undefined;
}

/** The resources of a type in the stack's state, which is read once in a run. */
export const recordedOfType = async <Outputs>(
  type: string,
): Promise<readonly RecordedResource<Outputs>[]> =>
  (await recordedState())
    .filter((resource) => resource.type === type)
    .map(({ urn, outputs }) => ({ ...outputs, urn }) as RecordedResource<Outputs>);

/**
 * What the state has for a resource. If no other of its type has its name, its parents do not
 * matter: it may have moved, and the URN of its parent may be known only late in the run.
 */
export async function recordedAs<Outputs>(
  type: string,
  name: string,
  parent: pulumi.Resource | undefined,
): Promise<RecordedResource<Outputs> | undefined> {
  const namesakes = (await recordedOfType<Outputs>(type)).filter(({ urn }) => nameIn(urn) === name);
  if (namesakes.length <= 1) return namesakes[0];
  const own = await valueIfKnown(pulumi.createUrn(name, type, parent));
  return namesakes.find(({ urn }) => urn === own);
}
