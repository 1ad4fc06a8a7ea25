/**
 * The type of the resource that has a copy of the stack's outputs (stacks/environment/outputs.ts).
 */
export const RECORD_TYPE = "dockernet:index:OutputRecord";

/**
 * The type of the resource that has the ids of the probes' images
 * (stacks/environment/probeImages.ts).
 */
export const PROBE_IMAGES_TYPE = "dockernet:index:ProbeImageRecord";

type Outputs = Readonly<Record<string, unknown>>;
type State = readonly Pick<ExistingResource, "type" | "outputs">[];

/** Undefined if the resource is missing, or has no outputs yet. */
function outputsOf(state: State, type: string): Outputs | undefined {
  const { outputs = {} } = state.find((resource) => resource.type === type) ?? {};
  return Object.keys(outputs).length > 0 ? outputs : undefined;
}

/** What `pulumi stack output` prints; undefined until an `up` has succeeded. */
export const stackOutputs = (state: State): Outputs | undefined =>
  outputsOf(state, "pulumi:pulumi:Stack");

/**
 * The outputs that the last `up` has declared, even if that `up` failed. The states of older
 * releases have only the stack's outputs.
 */
export const lastOutputs = (state: State): Outputs | undefined =>
  outputsOf(state, RECORD_TYPE) ?? stackOutputs(state);

/** The ids of the probes' images, by host; undefined unless an `up` has brought the images. */
export const probeImagesIn = (state: State): unknown => outputsOf(state, PROBE_IMAGES_TYPE)?.images;

/** A resource in the state of an environment. */
export interface ExistingResource {
  readonly urn: string;
  readonly type: string;
  readonly outputs?: Readonly<Record<string, unknown>> | undefined;
}
