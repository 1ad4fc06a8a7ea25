import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { cached } from "../../../components/internal/util/objects.ts";
import { mocks } from "../../../components/provider/mocks.ts";
import { withoutStackTraces } from "../stackTraces.ts";

export type Registered = pulumi.runtime.MockResourceArgs;

/** The number of resources for which the mocks are still computing outputs, such as certificates. */
let unanswered = 0;

const answers = new Map<string, ReturnType<pulumi.runtime.Mocks["newResource"]>>();

/** The mocks issue real certificates, which would take a second in each test with an etcd cluster. */
const answerOnce = (resource: Registered) =>
  resource.type === "command:local:Command"
    ? cached(answers, JSON.stringify(resource), () => mocks().newResource(resource))
    : mocks().newResource(resource);

/**
 * Enables the mocks that the package exports, and returns a list that grows as resources are
 * registered. `outputsOf` adds outputs to a resource, or overrides some.
 */
export async function recordResources(
  identity = { project: "dockernet", stack: "practice" },
  outputsOf?: (resource: Registered) => object | undefined,
): Promise<Registered[]> {
  const seen: Registered[] = [];
  const answer = outputsOf ? mocks(outputsOf).newResource : answerOnce;
  const recording: pulumi.runtime.Mocks = {
    async newResource(resource) {
      seen.push(resource);
      unanswered += 1;
      try {
        return await answer(resource);
      } finally {
        unanswered -= 1;
      }
    },
    call: ({ token }) => assert.fail(`unexpected provider call ${token}`),
  };
  await pulumi.runtime.setMocks(recording, identity.project, identity.stack);
  return seen;
}

/** Returns a promise for the value of a Pulumi output. */
export const resolved = <T>(output: pulumi.Output<T>): Promise<T> =>
  new Promise((resolve) => output.apply((value) => resolve(value as T)));

/** Returns the inputs of the resource with this type and name. Throws unless exactly one exists. */
export function inputsOf(
  seen: readonly Registered[],
  type: string,
  name: string,
): Record<string, unknown> {
  const found = seen.filter((resource) => resource.type === type && resource.name === name);
  if (found.length !== 1)
    throw new Error(`expected one ${type} named ${name}, found ${found.length}`);
  return found[0]?.inputs ?? {};
}

/** Returns a resource input as a string, and unwraps the input first if it is a secret. */
export const textOf = (input: unknown): string =>
  String(typeof input === "object" && input !== null && "value" in input ? input.value : input);

/**
 * Returns the message of the error that `make` throws. Fails the test if `make` does not throw, or
 * if any script resource has already been registered.
 */
export function refusalOf(seen: readonly Registered[], make: () => unknown): string {
  try {
    make();
  } catch (error) {
    assert.ok(seen.every(({ type }) => !type.startsWith("command:")));
    return (error as Error).message;
  }
  return assert.fail("not refused");
}

/**
 * Waits until a program has registered all its resources: the mocks have answered for all, and no
 * resource was added for 50 ms after that.
 */
export async function settled(seen: readonly Registered[]): Promise<void> {
  for (let count = -1; count !== seen.length || unanswered > 0; ) {
    count = unanswered > 0 ? -1 : seen.length;
    await withoutStackTraces(() => new Promise((resolve) => setTimeout(resolve, 50)));
  }
}
