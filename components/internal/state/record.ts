import type { Input, Output } from "@pulumi/pulumi";
import type { Field } from "./fields.ts";
import { isCommand, isStepOf, type StoredResource, stepNameOf } from "./resource.ts";
import { environmentOf, scriptVariablesOf, type Texts } from "./variables.ts";

type Fields = Readonly<Record<string, Field<never, unknown>>>;
type WrittenBy<F> = F extends Field<infer Written, unknown> ? Written : never;
type OptionalKeys<F> = {
  [Key in keyof F]: undefined extends WrittenBy<F[Key]> ? Key : never;
}[keyof F];
type Given<F, Values extends Record<keyof F, unknown>> = Omit<Values, OptionalKeys<F>> &
  Partial<Pick<Values, OptionalKeys<F>>>;
type Read<F extends Fields> = { readonly [Key in keyof F]: ReturnType<F[Key]["read"]> };

interface Declaration<F extends Fields, Converted> {
  /** The component whose step has the record. Undefined if any step may have the record. */
  readonly component?: string;
  /** Matches the step's name, without `@HOST`. */
  readonly step?: RegExp;
  /** True if the variables are the command's `environment`, and not the head of its script. */
  readonly isEnvironment?: boolean;
  readonly fields: F;
  /** Gives the record of any release today's shape, and adds what the step has printed. */
  readonly convert?: (values: Read<F>, step: StoredResource) => Converted;
}

/** The variables of a kind of step that later runs read. */
export interface StepRecord<F extends Fields, Converted> {
  /** Returns a step's variables. An output stays an output, with its dependencies and secrecy. */
  write(
    values: Given<F, { [Key in keyof F]: Input<WrittenBy<F[Key]>> }>,
  ): Record<string, Input<string>>;
  /** Like `write`, for plain values. */
  format(values: Given<F, { [Key in keyof F]: WrittenBy<F[Key]> }>): Record<string, string>;
  /** Returns undefined for a resource of another kind, and for a step that has never run. */
  read(resource: StoredResource | undefined): Converted | undefined;
  readAll(state: readonly StoredResource[]): Converted[];
  /** Reads the variables of a step that this run has declared. */
  parse(variables: Texts | undefined): Read<F> | undefined;
  /** Returns the names of variables, as for a script's `identity`. */
  variables(...keys: (keyof F)[]): string[];
}

export type ValuesOf<R> = R extends StepRecord<infer _, infer Converted> ? Converted : never;

export function defineRecord<F extends Fields, Converted = Read<F>>(
  declaration: Declaration<F, Converted>,
): StepRecord<F, Converted> {
  const { fields, isEnvironment, convert = (values) => values as Converted } = declaration;
  const read = (resource: StoredResource | undefined): Converted | undefined => {
    if (!resource || !isOfKind(resource, declaration)) return undefined;
    const variables = isEnvironment ? environmentOf(resource) : scriptVariablesOf(resource);
    const values = parse(fields, variables);
    return values && convert(values, resource);
  };
  return {
    write: (values) => write(fields, values),
    format: (values) => write(fields, values) as Record<string, string>,
    read,
    readAll: (state) => state.map(read).filter((values) => values !== undefined),
    parse: (variables) => parse(fields, variables),
    variables: (...keys) => keys.map((key) => (fields[key] as F[keyof F]).variable),
  };
}

function isOfKind(
  resource: StoredResource,
  { component, step }: Pick<Declaration<Fields, unknown>, "component" | "step">,
): boolean {
  if (step && !step.test(stepNameOf(resource))) return false;
  return component === undefined ? isCommand(resource) : isStepOf(component, resource);
}

function parse<F extends Fields>(fields: F, variables: Texts | undefined): Read<F> | undefined {
  if (!variables) return undefined;
  const values: Record<string, unknown> = {};
  for (const [key, { variable, read, fallback }] of Object.entries(fields)) {
    const stored = variables[variable];
    if (stored !== undefined) values[key] = read(stored);
    else if (fallback) values[key] = fallback();
    else return undefined;
  }
  return values as Read<F>;
}

function write(fields: Fields, values: object): Record<string, Input<string>> {
  const variables: Record<string, Input<string>> = {};
  for (const [key, field] of Object.entries(fields)) {
    const value = Reflect.get(values, key);
    if (value !== undefined)
      variables[field.variable] = field.write ? lift(value, field.write) : value;
  }
  return variables;
}

/** Like `pulumi.output(value).apply(change)`. The commands read records without loading the SDK. */
function lift(value: object, change: (value: never) => string): Input<string> {
  if (value instanceof Promise) return (value as Promise<never>).then(change);
  const { apply } = value as Partial<Output<unknown>>;
  return apply
    ? (value as Output<unknown>).apply((known) => change(known as never))
    : change(value as never);
}
