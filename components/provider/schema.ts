import { readFileSync } from "node:fs";

export interface Property {
  readonly type?: string;
  readonly $ref?: string;
  /** The alternative types of a property that accepts either a string or an object. */
  readonly oneOf?: readonly Property[];
  readonly items?: Property;
  readonly additionalProperties?: Property;
  /**
   * True if the argument must be a plain value that is known in a preview, because the argument
   * decides which resources the component creates.
   */
  readonly plain?: boolean;
  readonly secret?: boolean;
}

export interface NamedType {
  readonly properties?: Readonly<Record<string, Property>>;
  readonly required?: readonly string[];
  readonly enum?: readonly { readonly value: string }[];
}

interface Component {
  readonly inputProperties: Readonly<Record<string, Property>>;
  readonly requiredInputs: readonly string[];
  readonly properties: Readonly<Record<string, Property>>;
}

/** The text of the package schema, which `npm run reference` writes from the component classes. */
export const SCHEMA_TEXT = readFileSync(new URL("schema.json", import.meta.url), "utf8");

const schema: {
  readonly version: string;
  readonly types: Readonly<Record<string, NamedType>>;
  readonly resources: Readonly<Record<string, Component>>;
} = JSON.parse(SCHEMA_TEXT);

export const VERSION = schema.version;

/** Returns a component's schema by its type token, such as `dockernet:index:Container`. */
export const componentOf = (token: string): Component | undefined => schema.resources[token];

/**
 * Returns the named type that a property refers to, or undefined if the property refers to a
 * component or has no `$ref`.
 */
export function typeOf(property: Property): NamedType | undefined {
  const [, token] = /^#\/types\/(.+)$/.exec(property.$ref ?? "") ?? [];
  return token === undefined ? undefined : schema.types[token];
}

/**
 * Returns the last part of a property's `$ref`, such as `Host`, or undefined if there is no `$ref`.
 */
export const nameOf = (property: Property): string | undefined => property.$ref?.split(":").at(-1);

export const isComponent = (property: Property): boolean =>
  property.$ref?.startsWith("#/resources/") ?? false;
