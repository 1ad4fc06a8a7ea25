import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { childUrn, nameIn } from "../util/urn.ts";
import {
  connection,
  hasUpdateEnded,
  keepResourcesOnError,
  perRun,
  readState,
  refusal,
  type StoredResource,
  valueIfKnown,
} from "./sdk.ts";

/**
 * A resource as recorded in the Pulumi state when this run began. Secrets in the outputs are in
 * plain text, so do not pass the outputs on to another resource.
 */
export type RecordedResource<Outputs> = Partial<Outputs> & { readonly urn: string };

const READ_ATTEMPTS = 20;

/** With a file backend, a read of the state fails if this run is writing the state at that moment. */
export const hasMetWrite = (error: unknown): boolean =>
  String(error).includes("failed to load checkpoint");

/**
 * Returns the stack's Pulumi state as of the start of this run. Throws if the state cannot be read,
 * because an existing resource would otherwise be treated as new and lose its data.
 */
export const recordedState = perRun(async (): Promise<readonly StoredResource[]> => {
  if (!connection()) return [];
  keepResourcesOnError();
  for (let attempt = 1; ; attempt += 1) {
    const state = await readState().catch((error: Error) => error);
    if (!(state instanceof Error)) return state;
    // Pass gRPC's error on unchanged, so that it is not printed below the failed step's error.
    if (hasUpdateEnded()) throw state;
    if (attempt === READ_ATTEMPTS || !hasMetWrite(state)) {
      throw refusal(`cannot read the stack's state: ${state.message}`);
    }
    await setTimeout(10 * attempt);
  }
});

const byUrn = perRun(
  async () =>
    new Map((await recordedState()).map(({ urn, outputs }) => [urn, { ...outputs, urn }])),
);

/**
 * Looks up a child resource in the Pulumi state. The child's name is its parent's name plus
 * `suffix`. `parents` lists the URNs under which the parent may be recorded.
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

/** Returns all resources of a type from the Pulumi state, which is read only once per run. */
export const recordedOfType = async <Outputs>(
  type: string,
): Promise<readonly RecordedResource<Outputs>[]> =>
  (await recordedState())
    .filter((resource) => resource.type === type)
    .map(({ urn, outputs }) => ({ ...outputs, urn }) as RecordedResource<Outputs>);

/**
 * Looks up a resource in the Pulumi state by type and name. The parent is only used to choose
 * between several matches, because the resource may have moved to another parent, and the parent's
 * URN may become known only late in the run.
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
