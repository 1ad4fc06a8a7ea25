import * as pulumi from "@pulumi/pulumi";
import { isUnknown, unknown, valueWithUnknowns } from "../internal/pulumi/sdk.ts";
import { argumentProblem } from "./argumentProblem.ts";
import { type ComponentsByUrn, SCHEMA_TYPE_CONVERTERS } from "./refine.ts";
import { isComponent, type NamedType, nameOf, type Property, typeOf } from "./schema.ts";

/** The schema of an object's fields, or of a component's arguments. */
type ObjectType = Required<Pick<NamedType, "properties" | "required">>;

/** A value that the Pulumi program passed: a plain value, an output, or a part of an output. */
interface Given {
  /**
   * The plain value, or Pulumi's `unknown` placeholder if the value is not yet known in a preview.
   */
  readonly value: unknown;
  readonly secret: boolean;
  /**
   * The Pulumi output that this argument value came from, which carries the dependencies and the
   * secret flag. Undefined if the program passed a plain value.
   */
  readonly output: pulumi.Output<unknown> | undefined;
}

/**
 * Converts the inputs of a Pulumi program in any language to the arguments of a component class. An
 * input that is secret, unknown, or dependent on other resources stays so. Rejects an invalid
 * argument with an error that names the argument and the problem.
 */
export async function readArguments(
  inputs: object,
  type: ObjectType,
  built: ComponentsByUrn,
): Promise<Record<string, unknown>> {
  return readFields({ value: inputs, secret: false, output: undefined }, type, "", built);
}

async function readFields(
  given: Given,
  { properties, required }: ObjectType,
  path: string,
  built: ComponentsByUrn,
): Promise<Record<string, unknown>> {
  const at = (field: string) => (path === "" ? field : `${path}.${field}`);
  const fields: Record<string, unknown> = {};
  for (const [field, value] of Object.entries(objectOf(given, path))) {
    const property = properties[field];
    if (!property)
      throw argumentProblem(
        at(field),
        `unknown, expected one of ${Object.keys(properties).join(", ")}`,
      );
    const read = await readValue(await partOf(given, value), property, at(field), built);
    if (read !== undefined) fields[field] = read;
  }
  const missing = required.find((field) => fields[field] === undefined);
  if (missing) throw argumentProblem(at(missing), "missing");
  return fields;
}

async function readValue(
  given: Given,
  property: Property,
  path: string,
  built: ComponentsByUrn,
): Promise<unknown> {
  const { value, output } = given;
  if (isUnknown(value)) {
    if (!property.plain && !isComponent(property) && !typeOf(property)?.properties)
      return output ?? pulumi.output(unknown);
    throw argumentProblem(
      path,
      "must be known in a preview, because it decides which resources exist",
    );
  }
  if (value === undefined || value === null) return undefined;
  const variant = property.oneOf?.find(
    (each) => (each.type === "string") === (typeof value !== "object"),
  );
  if (variant) return readValue(given, variant, path, built);
  if (isComponent(property)) {
    const found = built.get(String(value));
    if (found?.constructor.name === nameOf(property)) return found;
    throw argumentProblem(
      path,
      `expected a resource ${nameOf(property)} of this program, with the same provider`,
    );
  }
  const type = typeOf(property);
  if (type?.properties) {
    const fields = await readFields(
      given,
      { properties: type.properties, required: type.required ?? [] },
      path,
      built,
    );
    return SCHEMA_TYPE_CONVERTERS[nameOf(property) ?? ""]?.(fields, path, built) ?? fields;
  }
  const { items, additionalProperties } = property;
  const readPart = async (part: unknown, partType: Property, partPath: string) =>
    readValue(await partOf(given, part), partType, partPath, built);
  if (items) {
    if (!Array.isArray(value)) throw argumentProblem(path, `expected a list, got ${shown(given)}`);
    return Promise.all(value.map((item, index) => readPart(item, items, `${path}[${index}]`)));
  }
  if (additionalProperties) {
    const entries = Object.entries(objectOf(given, path));
    const read = entries.map(async ([key, part]) => [
      key,
      await readPart(part, additionalProperties, `${path}.${key}`),
    ]);
    return Object.fromEntries(await Promise.all(read));
  }
  return readScalar(given, property, path);
}

/** Validates and converts an argument that is a string, a number, a boolean or an enum value. */
function readScalar(given: Given, property: Property, path: string): unknown {
  const { value, output, secret } = given;
  const allowed = typeOf(property)?.enum?.map((each) => each.value);
  const fits = allowed ? allowed.includes(String(value)) : typeof value === property.type;
  if (!fits)
    throw argumentProblem(
      path,
      `expected ${allowed?.join(" or ") ?? `a ${property.type}`}, got ${shown(given)}`,
    );
  if (property.plain) {
    if (!secret) return value;
    throw argumentProblem(path, "must not be secret, because it is part of names or of commands");
  }
  const input = output?.apply(() => value) ?? value;
  return property.secret ? pulumi.secret(input) : input;
}

/**
 * Returns a field or list item of a component's argument, marked as secret if the whole argument is
 * secret. The field or item may itself be an output.
 */
async function partOf(whole: Given, part: unknown): Promise<Given> {
  if (!pulumi.Output.isInstance(part)) return { ...whole, value: part };
  // A provider receives its inputs already resolved, so awaiting this output does not block.
  return {
    value: await valueWithUnknowns(part),
    secret: whole.secret || (await pulumi.isSecret(part)),
    output: part,
  };
}

function objectOf(given: Given, path: string): object {
  const { value } = given;
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return value;
  throw argumentProblem(path, `expected an object, got ${shown(given)}`);
}

const shown = ({ value, secret }: Given): string =>
  secret ? "a secret" : (JSON.stringify(value) ?? String(value));
