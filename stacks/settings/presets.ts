import type { PresetName } from "../labs/describe.ts";
import { describedLab, LABS_BY_ROW } from "../labs/index.ts";

/** The settings of one environment, by key. */
type Preset = Readonly<Record<string, unknown>>;

/**
 * The built-in environments. `practice` has every lab of the tutorial, with its names, addresses
 * and ports, and two practice nodes instead of its VMs. `basics` has the single-host labs on the
 * local engine, with derived names, subnets and ports, so it can run beside any other environment.
 * `swarm` has the Swarm overlay, on its own practice nodes.
 *
 * Their settings live in the labs' descriptions, not in stacks/Pulumi.ENV.yaml, because Pulumi
 * writes a checkout-specific `encryptionsalt` into that file. Settings in that file take
 * precedence.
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
  return { labs, ...Object.fromEntries(settings.filter(([, own]) => Object.keys(own).length > 0)) };
}

/**
 * Merges a stack's settings over the preset of the same name; maps are merged key by key. Values
 * are as Pulumi passes them: strings, with lists and maps in JSON.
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

/** Invalid JSON is left for the settings' validation to reject. */
function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
