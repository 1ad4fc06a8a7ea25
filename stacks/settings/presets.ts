import type { PresetName } from "../labs/describe.ts";
import { describedLab, LABS_BY_ROW } from "../labs/index.ts";

/** The built-in settings of one environment, by top-level setting name. */
type Preset = Readonly<Record<string, unknown>>;

/**
 * The settings of the built-in environments.
 *
 * - `practice` has every lab of the tutorial, with the tutorial's names, addresses and ports. Two
 *   practice nodes replace the tutorial's VMs.
 * - `basics` has the single-host labs on the workstation's engine. Names, subnets and ports are
 *   derived from the environment's name, so `basics` can run alongside any other environment.
 * - `swarm` has the Swarm overlay network, on a separate set of practice nodes.
 *
 * The presets are defined in the labs' descriptions and not in stacks/Pulumi.ENV.yaml, because
 * Pulumi writes a checkout-specific `encryptionsalt` into that file. Settings in that file override
 * the presets.
 */
export const PRESETS: Readonly<Record<string, Preset>> = {
  practice: presetOf("practice"),
  basics: presetOf("basics"),
  swarm: presetOf("swarm"),
};

function presetOf(environment: PresetName): Preset {
  const labs = LABS_BY_ROW.filter((name) => describedLab(name).presets[environment] !== undefined);
  const settings = labs.map(
    (name) => [name, describedLab(name).presets[environment] ?? {}] as const,
  );
  const nonEmpty = settings.filter(([, values]) => Object.keys(values).length > 0);
  return { labs, ...Object.fromEntries(nonEmpty) };
}

/**
 * Merges a stack's settings over the preset that has the stack's name. Maps are merged key by key.
 * Values are in the form that Pulumi passes: strings, with lists and maps encoded as JSON.
 */
export function withPreset(
  stack: string,
  raw: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const preset = Object.hasOwn(PRESETS, stack) ? Object.entries(PRESETS[stack] ?? {}) : [];
  const merged = preset.map(([key, value]) => [key, merge(value, raw[key])] as const);
  return { ...raw, ...Object.fromEntries(merged) };
}

function merge(preset: unknown, own: string | undefined): string {
  if (own === undefined) return typeof preset === "string" ? preset : JSON.stringify(preset);
  const given = isMap(preset) ? parse(own) : undefined;
  return isMap(given) ? JSON.stringify({ ...(preset as object), ...given }) : own;
}

const isMap = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * Parses JSON, and returns undefined for invalid JSON. The settings validation reports the invalid
 * value later.
 */
function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
