import { AsyncLocalStorage } from "node:async_hooks";
import { createRequire } from "node:module";
import { promisify } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import * as outputs from "@pulumi/pulumi/output.js";
import type { InvokeResponse } from "@pulumi/pulumi/proto/provider_pb.js";
import messages from "@pulumi/pulumi/proto/resource_pb.js";
import { childUrn, nameIn, typeIn } from "../util/urn.ts";

// Every use of what Pulumi's SDK does not promise. Each fails if the SDK has changed, because a
// wrong answer could cost data.

const unsupported = (what: string): Error =>
  new pulumi.RunError(
    `dockernet cannot use this version of @pulumi/pulumi (${what}). Upgrade dockernet, or install an older SDK`,
  );

function internal<T>(owner: object, key: string): T {
  // An output answers any property with another output, so only `in` can tell.
  if (!(key in owner)) throw unsupported(`${key} is missing`);
  return Reflect.get(owner, key);
}

/** Stands for a value that a preview does not know. */
export const unknown: unknown = internal(outputs, "unknown");
export const isUnknown: (value: unknown) => boolean = internal(outputs, "isUnknown");

/**
 * The value of a provider's output: {@link unknown} if a preview does not know the setting, and
 * undefined if the setting is not set. For `apply`, a preview knows neither.
 */
export const providerSetting = async (setting: unknown): Promise<unknown> =>
  pulumi.Output.isInstance(setting) ? rawValue(setting) : setting;

const rawValue = (output: pulumi.Output<unknown>): Promise<unknown> =>
  internal<(withUnknowns: true) => Promise<unknown>>(output, "promise")(true);

/** The value of an output, with {@link unknown} for it or for parts of it. */
export async function valueWithUnknowns(output: pulumi.Output<unknown>): Promise<unknown> {
  const value = await rawValue(output);
  return value === undefined && !(await internal(output, "isKnown")) ? unknown : value;
}

/**
 * The value of an input; undefined if a preview does not know it. Unlike `apply` it also answers
 * then, and the result carries neither dependencies nor secrecy: do not pass it on to a resource.
 */
export async function valueIfKnown<T>(input: T): Promise<pulumi.Unwrap<T> | undefined> {
  const output = pulumi.output(input);
  const promise = internal<() => Promise<pulumi.Unwrap<T>>>(output, "promise");
  const [value, isKnown] = await Promise.all([
    promise(),
    internal<Promise<boolean>>(output, "isKnown"),
  ]);
  return isKnown ? value : undefined;
}

/**
 * Makes Pulumi print only the message of an error that is thrown inside an output. Otherwise
 * Pulumi's SDK would add "error serializing property" to the message, once for each dependent
 * resource. After the program's main function has returned, the SDK prints `stack` instead.
 */
export function withFixedMessage(error: Error): Error {
  const { message } = error;
  error.stack = message;
  return Object.defineProperty(error, "message", { get: () => message, set: () => undefined });
}

/** Returns an error for the user about a resource. The error may be thrown inside an output. */
export const refusal = (message: string, resource?: pulumi.Resource): Error =>
  withFixedMessage(new pulumi.ResourceError(message, resource, true));

/** gRPC's state of an open connection. */
const READY = 2;

/**
 * The program's connection to Pulumi. Undefined with Pulumi's mocks: a test that uses them must not
 * reach a state or a host.
 */
export function connection(): { readonly run: object; isOpen(): boolean } | undefined {
  const monitor = pulumi.runtime.getMonitor();
  if (!monitor || "mocks" in monitor) return undefined;
  const channel = internal<() => { getConnectivityState(connect: boolean): number }>(
    monitor,
    "getChannel",
  );
  return {
    run: monitor,
    isOpen: () => channel.call(monitor).getConnectivityState(false) === READY,
  };
}

/**
 * A value that is created once in each run of the program: with the Automation API one process has
 * many runs.
 */
export function perRun<T>(create: () => T): () => T {
  const values = new WeakMap<object, T>();
  return () => {
    const run = connection()?.run;
    if (!run) return create();
    if (!values.has(run)) values.set(run, create());
    return values.get(run) as T;
  };
}

function callMonitor<Response>(method: string, request: object): Promise<Response> {
  const monitor = pulumi.runtime.getMonitor() ?? {};
  return promisify(
    internal<(request: object, done: (error: unknown, response: Response) => void) => void>(
      monitor,
      method,
    ),
  ).call(monitor, request);
}

export async function cliSupports(feature: string): Promise<boolean> {
  const request = new messages.SupportsFeatureRequest().setId(feature);
  return (
    await callMonitor<messages.SupportsFeatureResponse>("supportsFeature", request)
  ).getHassupport();
}

/**
 * After an error in an output, an inline program still tells Pulumi that it has finished, and
 * Pulumi deletes every resource that the error has kept from being registered. This withholds that
 * message, as a program that the CLI has started does.
 */
export const keepResourcesOnError = perRun((): void => {
  const monitor = connection()?.run;
  if (!monitor) return;
  const finished = internal<(request: object, done: () => void) => void>(
    monitor,
    "signalAndWaitForShutdown",
  ).bind(monitor);
  // Node.js reports a rejection only after the pending promises have run.
  const unlessFailed: typeof finished = (request, done) =>
    setImmediate(() => (pulumi.log.hasErrors() ? done() : finished(request, done)));
  Reflect.set(monitor, "signalAndWaitForShutdown", unlessFailed);
});

export interface StoredResource {
  readonly urn: string;
  readonly type: string;
  /** Secrets are plain. */
  readonly outputs: Readonly<Record<string, unknown>>;
}

/**
 * The resources in the stack's state, from a function of Pulumi's built-in provider. The SDK's
 * `invoke` would turn each reference to a resource into that resource, which fails unless this run
 * has registered it already.
 */
export async function readState(): Promise<StoredResource[]> {
  const [organization, stack] = [pulumi.getOrganization(), pulumi.getStack()];
  // Self-managed backends have this one organization, and older ones refuse a qualified name.
  const stackName =
    organization === "organization" ? stack : `${organization}/${pulumi.getProject()}/${stack}`;
  const request = new messages.ResourceInvokeRequest().setTok(
    "pulumi:pulumi:readStackResourceOutputs",
  );
  request.setArgs(
    sdkRequire("google-protobuf/google/protobuf/struct_pb.js").Struct.fromJavaScript({ stackName }),
  );
  const answer =
    (await callMonitor<InvokeResponse>("invoke", request)).getReturn()?.toJavaScript() ?? {};
  const byUrn: Record<string, StoredResource> = JSON.parse(
    JSON.stringify(internal(answer, "outputs")),
    (_, value) => pulumi.runtime.unwrapRpcSecret(value),
  );
  return Object.entries(byUrn).map(([urn, resource]) => ({ ...resource, urn }));
}

/** Messages must come from the SDK's own copy of the protobuf library. */
const sdkRequire = createRequire(createRequire(import.meta.url).resolve("@pulumi/pulumi"));

/**
 * The URNs that a resource may have in the state: its own, its aliases, and those that follow from
 * the aliases of its parents.
 */
export async function possibleUrns(resource: pulumi.Resource): Promise<string[]> {
  const own =
    (await valueIfKnown([
      resource.urn,
      ...internal<pulumi.Output<string>[]>(resource, "__aliases"),
    ])) ?? [];
  if (!own[0]?.split("::")[2]?.includes("$")) return own;
  const [parent = "", ...formerParents] = await possibleUrns(
    internal(resource, "__parentResource"),
  );
  const inherited = formerParents.flatMap((former) =>
    own.map((urn) => {
      const [name, prefix] = [nameIn(urn), nameIn(parent)];
      return childUrn(
        former,
        typeIn(urn),
        name.startsWith(prefix) ? nameIn(former) + name.slice(prefix.length) : name,
      );
    }),
  );
  return [...new Set([...own, ...inherited])];
}

/**
 * For a component that reads before it declares its children: `dependsOn` the component then waits
 * for them. Overriding `initialize` has the same effect, but that runs before the constructor has
 * its arguments.
 */
export function declaredLater<T>(
  component: pulumi.ComponentResource,
  declare: () => Promise<T>,
): Promise<T> {
  const data = internal<Promise<unknown>>(component, "__data");
  const children = declaring.run(component, declare);
  // A child that depends on one of its parents must not wait for itself.
  const get = () => (declaring.getStore() === component ? data : children.then(() => data));
  Object.defineProperty(component, "__data", { get });
  return children;
}

const declaring = new AsyncLocalStorage<pulumi.ComponentResource>();

/**
 * Declares a child with a transformation that runs last. One in its options would run before those
 * of its parents and of the stack.
 */
export function transformedLast<T>(
  parent: pulumi.Resource,
  last: pulumi.ResourceTransformation,
  declare: () => T,
): T {
  const inherited = internal<pulumi.ResourceTransformation[]>(parent, "__transformations");
  inherited.push(last);
  try {
    return declare();
  } finally {
    inherited.pop();
  }
}

/**
 * A list for `ignoreChanges` that is filled later. The SDK reads it once all inputs are resolved,
 * so an input must wait for `fill`.
 */
export function lateList(): { readonly list: string[]; fill(items: readonly string[]): void } {
  const items: string[] = [];
  let isFilled = false;
  const get = (target: string[], key: string | symbol): unknown => {
    if (!isFilled) throw unsupported("it reads ignoreChanges before the inputs");
    return Reflect.get(target, key);
  };
  const fill = (given: readonly string[]): void => {
    items.push(...given);
    isFilled = true;
  };
  return { list: new Proxy(items, { get }), fill };
}

export const isSecretSetting = (key: string): boolean =>
  internal<(key: string) => boolean>(sdkRequire("./runtime/config.js"), "isConfigSecret")(key);
