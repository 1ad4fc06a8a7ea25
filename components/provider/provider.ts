import { AsyncLocalStorage } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import type { ConstructResult, Provider } from "@pulumi/pulumi/provider/index.js";
import { vetoingTransform } from "../host/data/deletions.ts";
import * as components from "../index.ts";
import { connection, valueIfKnown } from "../internal/pulumi/sdk.ts";
import { argumentProblem } from "./argumentProblem.ts";
import { readArguments } from "./readArguments.ts";
import { componentOf, isComponent, nameOf, type Property, SCHEMA_TEXT, VERSION } from "./schema.ts";

type ComponentClass = new (
  name: string,
  args: object,
  opts: pulumi.ComponentResourceOptions,
) => pulumi.ComponentResource & Readonly<Record<string, unknown>>;

/** Holds the type and name of the component that is being created, for error messages. */
export const constructing = new AsyncLocalStorage<string>();

/**
 * The Pulumi provider that creates dockernet's components for programs in languages other than
 * JavaScript.
 */
export class DockernetProvider implements Provider {
  readonly version = VERSION;
  readonly schema = SCHEMA_TEXT;
  private readonly built = new Map<string, pulumi.ComponentResource>();

  construct(
    name: string,
    token: string,
    inputs: pulumi.Inputs,
    options: pulumi.ComponentResourceOptions,
  ): Promise<ConstructResult> {
    return constructing.run(`${token} ${name}`, () =>
      this.createComponent(name, token, inputs, options),
    );
  }

  private async createComponent(
    name: string,
    token: string,
    inputs: pulumi.Inputs,
    options: pulumi.ComponentResourceOptions,
  ): Promise<ConstructResult> {
    const component = componentOf(token);
    const classes = components as unknown as Readonly<Record<string, ComponentClass>>;
    const componentClass = classes[token.split(":").at(-1) ?? ""];
    if (!component || !componentClass)
      throw new Error(`the provider dockernet has no resource ${token}`);
    const { inputProperties: properties, requiredInputs: required } = component;
    const args = await readArguments(inputs, { properties, required }, this.built);
    const { ends } = args;
    if (Array.isArray(ends) && ends.length !== 2)
      throw argumentProblem("ends", `expected 2 ends, got ${ends.length}`);
    const transforms = connection() ? [vetoingTransform()] : undefined;
    const resource = new componentClass(name, args, pulumi.mergeOptions(options, { transforms }));
    const urn = await promised(resource.urn);
    this.built.set(urn, resource);
    const outputs = Object.entries(component.properties).map(([output, property]) => [
      output,
      outputOf(resource[output], property, urn),
    ]);
    const state = Object.fromEntries(outputs);
    // A provider cannot fail the program at its end, so the component fails at its own end.
    await Promise.allSettled([valueIfKnown(state)]);
    if (pulumi.log.hasErrors()) throw new Error(`${name} has failed; the errors above say why`);
    return { urn, state };
  }
}

/**
 * Converts a component's output to the form that programs in other languages receive. A host output
 * only refers to its practice node by URN; the node's address and keys stay inside this provider.
 */
function outputOf(value: unknown, property: Property, node: string): unknown {
  if (nameOf(property) !== "Host" || isComponent(property))
    return property.secret ? pulumi.secret(value) : value;
  const { kind, name, sudo } = value as components.SshHost;
  return { kind, name, node, ...(sudo && { sudo }) };
}

const promised = <T>(output: pulumi.Output<T>): Promise<T> =>
  new Promise((resolve) => output.apply(resolve));
