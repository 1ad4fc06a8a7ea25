import * as pulumi from "@pulumi/pulumi";
import pRetry from "p-retry";
import {
  connection,
  hasMetWrite,
  hasUpdateEnded,
  keepResourcesOnError,
  perRun,
  readState,
  refusal,
  valueIfKnown,
} from "../pulumi/sdk.ts";
import { childUrn, nameIn } from "../util/urn.ts";
import { LOCAL_COMMAND, type StoredResource } from "./resource.ts";
import { type ScriptRun, scriptRunOf } from "./scriptRun.ts";

// The state as a running program sees it. Secrets are in plain text, so do not pass a stored value
// on to another resource.

const RETRIES = { retries: 19, minTimeout: 10, factor: 1.25, maxTimeout: 200 };

/**
 * Returns the stack's Pulumi state as of the start of this run. Throws if the state cannot be read,
 * because an existing resource would otherwise be treated as new and lose its data.
 */
export const recordedState = perRun(async (): Promise<readonly StoredResource[]> => {
  if (!connection()) return [];
  keepResourcesOnError();
  try {
    const state = await pRetry(readState, {
      ...RETRIES,
      shouldRetry: ({ error }) => hasMetWrite(error),
    });
    return Object.entries(state).map(([urn, resource]) => ({ ...resource, urn }));
  } catch (error) {
    // Pass gRPC's error on unchanged, so that it is not printed below the failed step's error.
    if (hasUpdateEnded()) throw error;
    throw refusal(`cannot read the stack's state: ${(error as Error).message}`);
  }
});

const byUrn = perRun(async () => new Map((await recordedState()).map((each) => [each.urn, each])));

/**
 * Looks up a child whose name is its parent's name plus `suffix`. `parents` lists the URNs under
 * which the parent may be recorded.
 */
export async function storedChild(
  parents: readonly string[],
  type: string,
  suffix: string,
): Promise<StoredResource | undefined> {
  const all = await byUrn();
  return parents
    .map((parent) => all.get(childUrn(parent, type, nameIn(parent) + suffix)))
    .find(Boolean);
}

/**
 * Looks up a resource by type and name. The parent is only used to choose between several matches,
 * because the resource may have moved to another parent, and the parent's URN may become known only
 * late in the run.
 */
export async function storedAs(
  type: string,
  name: string,
  parent: pulumi.Resource | undefined,
): Promise<StoredResource | undefined> {
  const namesakes = (await recordedState()).filter(
    (each) => each.type === type && nameIn(each.urn) === name,
  );
  if (namesakes.length <= 1) return namesakes[0];
  const own = await valueIfKnown(pulumi.createUrn(name, type, parent));
  return namesakes.find(({ urn }) => urn === own);
}

/** Looks up the step `PARENT<suffix>`, which runs on the workstation. */
export async function lastRunOfChild(
  parents: readonly string[],
  suffix: string,
): Promise<ScriptRun | undefined> {
  const step = await storedChild(parents, LOCAL_COMMAND, suffix);
  return step && scriptRunOf(step);
}

/** The outputs of a resource whose provider's SDK has a type for them, with the resource's URN. */
export type RecordedOutputs<Outputs> = Partial<Outputs> & { readonly urn: string };

const outputsOf = <Outputs>({ urn, outputs }: StoredResource) =>
  ({ ...outputs, urn }) as RecordedOutputs<Outputs>;

export const recordedChild = <Outputs>(
  parents: readonly string[],
  type: string,
): Promise<RecordedOutputs<Outputs> | undefined> =>
  storedChild(parents, type, "").then((child) => child && outputsOf<Outputs>(child));

export const recordedAs = <Outputs>(
  type: string,
  name: string,
  parent: pulumi.Resource | undefined,
): Promise<RecordedOutputs<Outputs> | undefined> =>
  storedAs(type, name, parent).then((resource) => resource && outputsOf<Outputs>(resource));

export const recordedOfType = async <Outputs>(type: string): Promise<RecordedOutputs<Outputs>[]> =>
  (await recordedState()).filter((resource) => resource.type === type).map(outputsOf<Outputs>);
