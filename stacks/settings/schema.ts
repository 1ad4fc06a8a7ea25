import * as z from "zod";
import { expected, valueProblem } from "../../components/internal/index.ts";
import { describedLab, LAB_NAMES, type LABS, LABS_BY_ROW, type LabName } from "../labs/index.ts";
import {
  EVERY_ADDRESS,
  host,
  hostAddressProblem,
  MAX_HOSTS,
  refinementOf,
} from "../values/fields.ts";
import { hostImages } from "./hostImages.ts";

/**
 * The labs that are built if `labs` is not set: all labs of the environment `basics` that do not
 * need root.
 */
const DEFAULT_LABS: readonly LabName[] = LABS_BY_ROW.filter((name) => {
  const { needs, presets } = describedLab(name);
  return presets.basics !== undefined && needs.root === undefined;
});

const LAB_SHAPE = Object.fromEntries(
  LAB_NAMES.map((name) => [name, describedLab(name).settings.prefault({})]),
) as unknown as {
  readonly [L in LabName]: z.ZodPrefault<(typeof LABS)[L]["settings"]>;
};

export const Settings = z.strictObject({
  labs: z
    .array(z.enum(LAB_NAMES), expected(`a list of labs such as [${LAB_NAMES[0]}]`))
    .min(1, { error: "expected at least one lab" })
    .refine((labs) => new Set(labs).size === labs.length, { error: "expected each lab once" })
    .default([...DEFAULT_LABS])
    .describe("Labs to build"),
  publishAddress: z
    .ipv4(expected("an IPv4 address of this host"))
    .superRefine(
      refinementOf((address) =>
        address === EVERY_ADDRESS ? undefined : hostAddressProblem(address),
      ),
    )
    .default("127.0.0.1")
    .describe(
      "Host address on which a lab's ports are published; `0.0.0.0` means all addresses of the host",
    ),
  probes: z
    .literal([true, false, "strict"], expected("true, false or strict"))
    .default(true)
    .describe(
      "Whether previews and updates probe the hosts for drift; " +
        "with `strict`, an inconclusive probe fails the run",
    ),
  guardPorts: z
    .boolean(expected("true or false"))
    .optional()
    .describe(
      "Whether the labs `overlay` and `swarm` close their engines' ports to strangers; " +
        "by default on your hosts, but not on practice nodes",
    ),
  acceptClearTraffic: z
    .boolean(expected("true or false"))
    .default(false)
    .describe("Whether overlays between public addresses may send their traffic unencrypted"),
  shortOutputs: z
    .boolean(expected("true or false"))
    .default(true)
    .describe(
      "Whether the stack's outputs leave out `checks`, `topology` and `hosts`, which `lab` reads from the state. " +
        "An update then prints `notes` as a message, in full",
    ),
  shipped: z
    .boolean(expected("true or false"))
    .default(false)
    .describe(
      "Marks the files of `dev` and `prod`. Such a file is refused if it would take a lab or a host " +
        "away from an environment that has run without the mark",
    ),
  ...LAB_SHAPE,
  hosts: z
    .array(host, expected("a list of hosts"))
    .max(MAX_HOSTS, { error: "expected at most 7 hosts" })
    .refine((hosts) => new Set(hosts.map(({ name }) => name)).size === hosts.length, {
      error: "expected each name once",
    })
    .refine((hosts) => new Set(hosts.map(({ address }) => address)).size === hosts.length, {
      error: "expected each address once",
    })
    .default([])
    .describe("Your hosts, in place of practice nodes"),
  hostImages: hostImages.prefault({}),
});

/**
 * Validates a stack's settings. Accepts quoted numbers and booleans, which are common in generated
 * YAML.
 */
export function parseSettings(
  given: Readonly<Record<string, unknown>>,
): z.ZodSafeParseResult<z.output<typeof Settings>> {
  const result = Settings.safeParse(given, { error: valueProblem, reportInput: true });
  const quoted = (result.error?.issues ?? []).filter(isQuoted);
  if (quoted.length === 0) return result;
  const plain = structuredClone(given) as Record<PropertyKey, unknown>;
  for (const { path, input } of quoted) {
    const within = path.slice(0, -1).reduce((each, key) => each[key] as typeof plain, plain);
    within[path.at(-1) ?? ""] = JSON.parse(String(input));
  }
  return Settings.safeParse(plain, { error: valueProblem });
}

function isQuoted(issue: z.core.$ZodIssue): boolean {
  const { input } = issue;
  if (typeof input !== "string" || !/^(true|false|(0|[1-9]\d*)(\.\d+)?)$/.test(input)) return false;
  const value = JSON.parse(input);
  if (issue.code === "invalid_value") return issue.values.includes(value);
  return issue.code === "invalid_type" && issue.expected === typeof value;
}

/** Returns the names of the settings that are allowed at a path, such as `hosts.1`. */
export function keysAt(path: readonly PropertyKey[]): string[] {
  const parts = path.filter((part) => typeof part === "string");
  const schema = parts.reduce<unknown>((within, part) => shapeOf(within)[part], Settings);
  return Object.keys(shapeOf(schema));
}

/**
 * Returns the keys and value schemas of an object schema, or of a list's element schema. Returns an
 * empty object for any other schema.
 */
function shapeOf(schema: unknown): Readonly<Record<string, unknown>> {
  if (schema instanceof z.ZodObject) return schema.shape;
  if (schema instanceof z.ZodArray) return shapeOf(schema.element);
  const isWrapped =
    schema instanceof z.ZodOptional ||
    schema instanceof z.ZodDefault ||
    schema instanceof z.ZodPrefault;
  return isWrapped ? shapeOf(schema.unwrap()) : {};
}
