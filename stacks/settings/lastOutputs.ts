import * as z from "zod";
import type { StoredResource } from "../../components/internal/index.ts";

/**
 * The type token of the resource that stores a copy of the stack's outputs (see
 * stacks/environment/outputs.ts).
 */
export const RECORD_TYPE = "dockernet:index:OutputRecord";

/**
 * The type token of the resource that stores the ids of the probe images (see
 * stacks/environment/probeImages.ts).
 */
export const PROBE_IMAGES_TYPE = "dockernet:index:ProbeImageRecord";

type Outputs = Readonly<Record<string, unknown>>;
type State = readonly Pick<StoredResource, "type" | "outputs">[];

/**
 * Returns the outputs of the first resource of a type, or undefined if the state has no such
 * resource or the resource has no outputs yet.
 */
function outputsOf(state: State, type: string): Outputs | undefined {
  const { outputs = {} } = state.find((resource) => resource.type === type) ?? {};
  return Object.keys(outputs).length > 0 ? outputs : undefined;
}

/**
 * Returns the outputs that `pulumi stack output` prints, or undefined if no update has succeeded
 * yet.
 */
export const stackOutputs = (state: State): Outputs | undefined =>
  outputsOf(state, "pulumi:pulumi:Stack");

/**
 * Returns the stored copy of the outputs that the previous update declared, even if that update
 * failed. Falls back to the stack's outputs, because the Pulumi state of an older dockernet release
 * has no such copy.
 */
export const lastOutputs = (state: State): Outputs | undefined =>
  outputsOf(state, RECORD_TYPE) ?? stackOutputs(state);

/**
 * Returns, by host name, the id of the image from which checks start temporary containers to test
 * connections. Returns undefined if no update has recorded the ids yet.
 */
export const probeImagesIn = (state: State): unknown => outputsOf(state, PROBE_IMAGES_TYPE)?.images;

const Labels = z.array(z.object({ label: z.string(), value: z.string() })).nullish();

/** Returns the labels of a Docker object in the state, and no labels for any other resource. */
export function recordedLabels({ type, outputs }: StoredResource): Record<string, string> {
  const labels = type.startsWith("docker:") ? Labels.parse(outputs?.labels) : undefined;
  return Object.fromEntries((labels ?? []).map(({ label, value }) => [label, value]));
}
