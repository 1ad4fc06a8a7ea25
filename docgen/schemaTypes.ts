import ts from "typescript";
import { commentText, isPrivate, memberOf, resolveAlias } from "./api.ts";

/** The JSON description of one property in a Pulumi package schema. */
export type Property = Readonly<Record<string, unknown>>;

/**
 * The properties of an object type in the Pulumi package schema, and the names of the required
 * properties.
 */
export interface Fields {
  readonly properties: Readonly<Record<string, Property>>;
  readonly required: readonly string[];
}

export const schemaToken = (name: string): string => `dockernet:index:${name}`;

/**
 * The fields to omit from the Pulumi package schema, by type name. These fields hold resources of
 * the Node.js program, which a program in another language cannot pass.
 */
export const OMITTED_FIELDS: Readonly<Record<string, readonly string[]>> = {
  ComposeProject: ["engines"],
  Host: ["resource", "storage"],
};
/**
 * Schema fields, by type name, that other languages use in place of a value or function that exists
 * only in the Node.js program.
 */
const SUBSTITUTE_FIELDS: Readonly<Record<string, Readonly<Record<string, Property>>>> = {
  Host: {
    // `kind` is a string instead of an enum, because Pulumi YAML refuses to pass an output that
    // contains an enum to an argument, even if the types match.
    kind: {
      type: "string",
      plain: true,
      description:
        "Selects the variant: `local` for the host that runs Pulumi, `ssh` for a host reached over SSH.",
    },
    node: {
      type: "string",
      plain: true,
      description:
        "Identifies the host's practice node. Set by the `host` and `userHost` outputs of `PracticeNode`.",
    },
  },
  ServiceImageSource: {
    packaged: {
      type: "string",
      plain: true,
      description:
        "An image that no registry serves, instead of `repository` and `context`: `web` for `HitCounter`, `box` for `OutsideHost`, `node` for `PracticeNode`. Its `base` defaults to Debian's official image.",
    },
  },
};
/** Matches the names of the fields that Pulumi must encrypt in its state. */
const SECRET = /^(content|password|privateKey|privateKeyPassword)$/;
/**
 * A schema reference to the `Host` type. The reference is not marked `plain`, so a host argument
 * accepts a Pulumi output, which is how a practice node provides its host.
 */
const HOST = { $ref: `#/types/${schemaToken("Host")}` };

/**
 * Translates TypeScript types into Pulumi schema types, and collects the object types and enums
 * that the translated types refer to.
 */
export class SchemaTypes {
  private readonly checker: ts.TypeChecker;
  private readonly types = new Map<string, object>();

  constructor(checker: ts.TypeChecker) {
    this.checker = checker;
  }

  /** Returns the object types and enums that have been collected for the schema, sorted by name. */
  collected(): Record<string, object> {
    return Object.fromEntries([...this.types].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /**
   * Translates the fields of an object type into schema properties. A union gets the fields of all
   * its variants, and a field is required only if every variant requires the field.
   */
  fields(node: ts.TypeNode, name: string): Fields {
    const type = this.checker.getTypeFromTypeNode(node);
    const variants = type.isUnion() ? type.types : [type];
    const found = new Map<string, ts.PropertySignature[]>();
    for (const symbol of variants.flatMap((each) => this.checker.getPropertiesOfType(each))) {
      found.set(symbol.name, [...(found.get(symbol.name) ?? []), signatureOf(symbol)]);
    }
    for (const field of OMITTED_FIELDS[name] ?? []) found.delete(field);
    const required = [...found].filter(
      ([, all]) => all.length === variants.length && all.every((each) => !each.questionToken),
    );
    const substitutes = SUBSTITUTE_FIELDS[name] ?? {};
    const properties = [...found]
      .filter(([field]) => !(field in substitutes))
      .map(([field, all]) => [field, this.field(all, `${name}${capital(field)}`)]);
    return {
      properties: { ...Object.fromEntries(properties), ...substitutes },
      required: required.map(([field]) => field),
    };
  }

  /** Translates a component's public properties, which are its outputs, into schema properties. */
  outputs(component: ts.ClassDeclaration, name: string): Record<string, Property> {
    const publicProperties = component.members
      .filter(ts.isPropertyDeclaration)
      .filter((each) => !isPrivate(each));
    return Object.fromEntries(
      publicProperties.map((each) => {
        const { name: field, meaning } = memberOf(each);
        const property = withoutPlain(this.property(typeOf(each), `${name}${capital(field)}`));
        return [field, { ...property, description: meaning, ...secrecy(field) }];
      }),
    );
  }

  private field(declarations: readonly ts.PropertySignature[], name: string): Property {
    const [first] = declarations as [ts.PropertySignature];
    const { name: field, meaning, byDefault } = memberOf(first);
    const values = declarations.map(typeOf).filter(ts.isLiteralTypeNode);
    const selectsVariant = values.length > 1;
    const property = selectsVariant
      ? this.values(values, name)
      : this.property(typeOf(first), name);
    const defaultText = byDefault?.replace(/^- /, "").replaceAll(/\s+/g, " ");
    const hasDefault = byDefault !== undefined && byDefault !== "none";
    let description = selectsVariant ? "Selects the variant." : meaning;
    if (hasDefault) description += ` Default: ${defaultText}.`;
    return { ...property, ...(description !== "" && { description }), ...secrecy(field) };
  }

  /**
   * Translates a TypeScript type into a schema property. The property is marked `plain` unless the
   * type is a Pulumi input or output. An anonymous type is added to the schema under `name`.
   */
  private property(node: ts.TypeNode, name: string): Property {
    if (ts.isTypeReferenceNode(node)) return this.reference(node, name);
    // The schema has no `readonly` operator, so translate the type that follows the operator.
    if (ts.isTypeOperatorNode(node) || ts.isParenthesizedTypeNode(node))
      return this.property(node.type, name);
    // Declare the items of a list as inputs, not as `plain`. For a plain list of plain objects, the
    // generated Go SDK would lack the types of the objects.
    if (ts.isArrayTypeNode(node)) {
      return {
        type: "array",
        items: withoutPlain(this.property(node.elementType, name)),
        plain: true,
      };
    }
    if (ts.isTupleTypeNode(node)) {
      const [item] = node.elements as readonly ts.TypeNode[] as [ts.TypeNode];
      return { type: "array", items: withoutPlain(this.property(item, name)), plain: true };
    }
    if (ts.isUnionTypeNode(node) && node.types.every(ts.isLiteralTypeNode)) {
      return this.values(node.types.filter(ts.isLiteralTypeNode), name);
    }
    if (
      ts.isUnionTypeNode(node) &&
      node.types.some((each) => ["string", "pulumi.Input<string>"].includes(each.getText()))
    ) {
      return { oneOf: node.types.map((each) => withoutPlain(this.property(each, name))) };
    }
    const simple = SIMPLE.get(node.kind);
    return simple === undefined ? this.object(node, name) : { type: simple, plain: true };
  }

  private reference(node: ts.TypeReferenceNode, name: string): Property {
    const reference = node.typeName.getText().replace(/^pulumi\./, "");
    const [first, second] = node.typeArguments ?? [];
    if ((reference === "Input" || reference === "Output") && first)
      return withoutPlain(this.property(first, name));
    if (reference === "Readonly" && first) return this.property(first, name);
    if (reference === "Record" && second) {
      return { type: "object", additionalProperties: this.property(second, name), plain: true };
    }
    if (reference === "SshHost") return HOST;
    if (reference === "Host") return withoutPlain(this.object(node, reference));
    const { symbol } = this.checker.getTypeFromTypeNode(node);
    if (symbol?.declarations?.some(ts.isClassDeclaration))
      return { $ref: `#/resources/${schemaToken(reference)}` };
    return this.object(node, first ? name : reference);
  }

  private object(node: ts.TypeNode, name: string): Property {
    if (!this.types.has(schemaToken(name))) {
      const { properties, required } = this.fields(node, name);
      const description = ts.isTypeReferenceNode(node) ? this.commentOf(node) : "";
      const type = {
        ...(description !== "" && { description }),
        type: "object",
        properties,
        required,
      };
      this.types.set(schemaToken(name), type);
    }
    return { $ref: `#/types/${schemaToken(name)}`, plain: true };
  }

  private values(nodes: readonly ts.LiteralTypeNode[], name: string): Property {
    const values = nodes.map(({ literal }) => {
      if (!ts.isStringLiteral(literal))
        throw new Error(`${name} is ${literal.getText()}, not a string`);
      return { value: literal.text };
    });
    this.types.set(schemaToken(name), { type: "string", enum: values });
    return { $ref: `#/types/${schemaToken(name)}`, plain: true };
  }

  private commentOf(node: ts.TypeReferenceNode): string {
    const symbol = this.checker.getSymbolAtLocation(node.typeName);
    const target = symbol && resolveAlias(symbol, this.checker);
    const [comment] = (target?.declarations ?? [])
      .flatMap(ts.getJSDocCommentsAndTags)
      .filter(ts.isJSDoc);
    return node.typeArguments ? "" : commentText(comment?.comment);
  }
}

const SIMPLE: ReadonlyMap<ts.SyntaxKind, string> = new Map([
  [ts.SyntaxKind.StringKeyword, "string"],
  [ts.SyntaxKind.NumberKeyword, "number"],
  [ts.SyntaxKind.BooleanKeyword, "boolean"],
]);

/**
 * Returns the declaration of a field. If an intersection type declares the field several times,
 * prefers the declaration in which the field is required.
 */
function signatureOf({ name, declarations = [] }: ts.Symbol): ts.PropertySignature {
  const signatures = declarations.filter(ts.isPropertySignature);
  const found = signatures.find((each) => !each.questionToken) ?? signatures[0];
  if (!found) throw new Error(`${name} is not a field`);
  return found;
}

function typeOf(member: ts.PropertySignature | ts.PropertyDeclaration): ts.TypeNode {
  if (!member.type) throw new Error(`${member.getText()} has no type`);
  return member.type;
}

/**
 * Removes the `plain` flag from a schema property and its nested item types, so that the property
 * becomes a Pulumi input or output.
 */
function withoutPlain({ plain: _, ...property }: Property): Property {
  const inner = Object.entries(property).filter(
    ([key]) => key === "items" || key === "additionalProperties",
  );
  return {
    ...property,
    ...Object.fromEntries(inner.map(([key, value]) => [key, withoutPlain(value as Property)])),
  };
}

const secrecy = (field: string): Property => (SECRET.test(field) ? { secret: true } : {});

const capital = (field: string): string => `${field.charAt(0).toUpperCase()}${field.slice(1)}`;
