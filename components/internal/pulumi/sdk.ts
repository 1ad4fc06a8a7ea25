import { AsyncLocalStorage } from "node:async_hooks";
import type { Session } from "node:inspector";
import { createRequire } from "node:module";
import { promisify } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import * as outputs from "@pulumi/pulumi/output.js";
import type { InvokeResponse } from "@pulumi/pulumi/proto/provider_pb.js";
import messages from "@pulumi/pulumi/proto/resource_pb.js";
import * as dependencies from "@pulumi/pulumi/runtime/dependsOn.js";
import { cached } from "../util/objects.ts";
import { inheritedUrns } from "../util/urn.ts";
import { isProgrammingError } from "../util/userError.ts";

// This file holds every use of undocumented internals of Pulumi's SDK. Each function throws if the
// SDK has changed, because a wrong result could destroy data.

const unsupported = (what: string): Error =>
  refusal(
    `dockernet cannot use this version of @pulumi/pulumi (${what}). ` +
      "Upgrade dockernet, or install an older SDK",
  );

function internal<T>(owner: object, key: string): T {
  // Reading any property of a Pulumi output returns another output, so only `in` can detect a
  // missing property.
  if (!(key in owner)) throw unsupported(`${key} is missing`);
  return Reflect.get(owner, key);
}

/** The SDK's placeholder for a value that is not yet known in a preview. */
export const unknown: unknown = internal(outputs, "unknown");
export const isUnknown: (value: unknown) => boolean = internal(outputs, "isUnknown");

/**
 * Returns the value of a provider's setting: {@link unknown} if the value is not yet known in a
 * preview, and undefined if the setting is not set. `apply` cannot tell these cases apart, because
 * in a preview it treats both as unknown.
 */
export const providerSetting = async (setting: unknown): Promise<unknown> =>
  pulumi.Output.isInstance(setting) ? rawValue(setting) : setting;

const rawValue = (output: pulumi.Output<unknown>): Promise<unknown> =>
  internal<(withUnknowns: true) => Promise<unknown>>(output, "promise")(true);

/**
 * Returns the value of an output, with {@link unknown} in place of any part that is not yet known.
 */
export async function valueWithUnknowns(output: pulumi.Output<unknown>): Promise<unknown> {
  const value = await rawValue(output);
  return value === undefined && !(await internal(output, "isKnown")) ? unknown : value;
}

/**
 * Returns the value of an input, or undefined if the value is not yet known in a preview. Unlike
 * `apply`, this function also resolves for an unknown value. The result has lost its dependencies
 * and its secret flag, so do not pass it on to a resource.
 */
export async function valueIfKnown<T>(input: T): Promise<pulumi.Unwrap<T> | undefined> {
  // An output costs some twenty promises.
  if (typeof input !== "object") return input as pulumi.Unwrap<T>;
  const output = pulumi.output(input);
  const promise = internal<() => Promise<pulumi.Unwrap<T>>>(output, "promise");
  const [value, isKnown] = await Promise.all([
    promise(),
    internal<Promise<boolean>>(output, "isKnown"),
  ]);
  return isKnown ? value : undefined;
}

/** Returns a known output that waits for `output`, and has its dependencies and its secrecy. */
export function evenIfUnknown(output: pulumi.Output<unknown>): pulumi.Output<true> {
  type Apply = (change: () => true, runWithUnknowns: true) => pulumi.Output<true>;
  return internal<Apply>(output, "apply").call(output, () => true, true);
}

/**
 * Makes Pulumi print only the message of an error that is thrown inside an output. Otherwise
 * Pulumi's SDK would add "error serializing property" to the message, once for each dependent
 * resource. After the program's main function has returned, the SDK prints `stack` instead.
 *
 * The stack trace must go even if the SDK hides it, because the SDK still formats the trace. Some
 * versions of Node.js then loop forever on the frame of an `apply` (nodejs/node#64011).
 */
function withFixedMessage(error: Error): Error {
  const { message } = error;
  error.stack = message;
  return Object.defineProperty(error, "message", { get: () => message, set: () => undefined });
}

/** Returns an error for the user, which may be thrown inside an output. */
export function refusal(message: string, resource?: pulumi.Resource): Error {
  return withFixedMessage(
    resource ? new pulumi.ResourceError(message, resource, true) : new pulumi.RunError(message),
  );
}

/**
 * Prepares an error from reading a file, a host or an engine for being thrown inside an output. A
 * programming error keeps its stack trace.
 */
export function asRefusal(error: unknown, resource?: pulumi.Resource): unknown {
  if (isProgrammingError(error) || !(error instanceof Error) || pulumi.isGrpcError(error))
    return error;
  // Pulumi recognises an error that it has already printed by the error's identity.
  const isPrepared = pulumi.ResourceError.isInstance(error) || pulumi.RunError.isInstance(error);
  return isPrepared ? withFixedMessage(error) : refusal((error as Error).message, resource);
}

/** gRPC's connectivity state for an open connection. */
const READY = 2;

/**
 * Returns the program's connection to Pulumi. Returns undefined under Pulumi's mocks, because a
 * test with mocks must not read a Pulumi state or connect to a host.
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
 * Returns a getter for a value that is created once per run of the Pulumi program. A module-level
 * variable would not do, because with the Automation API one process runs the program many times.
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

let sharedProgram: object | undefined;

/** A provider serves one program, although each of its calls has a connection of its own. */
export function treatCallsAsOneProgram(): void {
  sharedProgram = {};
}

/** Like {@link perRun}, but also under Pulumi's mocks, and across the calls of a provider. */
export function perProgram<T>(create: () => T): () => T {
  const values = new WeakMap<object, T>();
  return () => cached(values, sharedProgram ?? pulumi.runtime.getMonitor() ?? values, create);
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
 * Stops Pulumi from deleting resources after an error in an inline program. When an output throws,
 * an inline program still signals that it has finished, and Pulumi then deletes every resource that
 * the error kept from being registered. This function suppresses the signal after an error, which
 * is how a program started by the CLI behaves.
 */
export const keepResourcesOnError = perRun((): void => {
  const monitor = connection()?.run;
  if (!monitor) return;
  const finished = internal<(request: object, done: () => void) => void>(
    monitor,
    "signalAndWaitForShutdown",
  ).bind(monitor);
  // Wait for the next event loop iteration, because Node.js reports an unhandled rejection only
  // after the pending promises have run.
  const unlessFailed: typeof finished = (request, done) =>
    setImmediate(() => (pulumi.log.hasErrors() ? done() : finished(request, done)));
  Reflect.set(monitor, "signalAndWaitForShutdown", unlessFailed);
});

/**
 * Returns a record that tells whether a step has failed since the first call. With
 * `--continue-on-error`, newer SDKs give a failed resource unknown outputs, just like a resource
 * that `--target` leaves out.
 */
export const watchFailures = perRun((): { readonly hasAny: boolean } => {
  const failures = { hasAny: false };
  const monitor = connection()?.run;
  if (!monitor) return failures;
  type Done = (error: unknown, response?: messages.RegisterResourceResponse) => void;
  const register = internal<(request: object, done: Done) => void>(
    monitor,
    "registerResource",
  ).bind(monitor);
  const watched: typeof register = (request, done) =>
    register(request, (error, response) => {
      failures.hasAny ||= response?.getResult() === messages.Result.FAIL;
      done(error, response);
    });
  Reflect.set(monitor, "registerResource", watched);
  return failures;
});

/** With a file backend, a read of the state fails if this run is writing the state at that moment. */
export const hasMetWrite = (error: unknown): boolean =>
  String(error).includes("failed to load checkpoint");

/**
 * Reads the resources in the stack's Pulumi state by their URNs, with secrets in plain text. Calls a
 * function of Pulumi's built-in provider directly, because the SDK's `invoke` resolves every resource
 * reference in the result, which fails for a resource that this run has not registered yet.
 */
export async function readState(): Promise<Record<string, { readonly type: string }>> {
  const organization = pulumi.getOrganization();
  const stack = pulumi.getStack();
  // On a self-managed backend the organization is always "organization". Use the bare stack name
  // there, because older self-managed backends reject a fully qualified name.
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
  return JSON.parse(JSON.stringify(internal(answer, "outputs")), (_, value) =>
    pulumi.runtime.unwrapRpcSecret(value),
  );
}

/**
 * Loads modules from the location of Pulumi's SDK, because gRPC messages must be built with the
 * SDK's own copy of the protobuf library.
 */
const sdkRequire = createRequire(createRequire(import.meta.url).resolve("@pulumi/pulumi"));

/**
 * Returns true once the SDK has noticed that Pulumi has ended the update, as after a failed step.
 * An SDK that does not record this gives false, because only noise is at stake.
 */
export const hasUpdateEnded = (): boolean =>
  sdkRequire("./runtime/state.js").getStore().terminated === true;

/** False for an inline program and a provider, whose process outlives the run. */
export const isStartedByCli = (): boolean => process.env.PULUMI_NODEJS_MONITOR !== undefined;

/** Every exported component calls this function before an asynchronous check can throw. */
export function prepareSdk(): void {
  void disableDebuggerOfNode20();
  // Only a program that the CLI has started is sure to have the SDK's listener for rejections.
  if (isStartedByCli() && !process.listeners("unhandledRejection").includes(skipTraceOfLateCall))
    process.prependListener("unhandledRejection", skipTraceOfLateCall);
}

/**
 * Once Pulumi has ended an update, each further call to Pulumi fails, and the SDK would print 16
 * lines for each call below the update's real error. This listener sets the SDK's own mark for an
 * error that the CLI has reported. The program still fails. An old SDK such as 3.212 has no such
 * mark, and prints the lines.
 */
function skipTraceOfLateCall(error: unknown): void {
  if (!hasUpdateEnded() || !(error instanceof Error) || !pulumi.isGrpcError(error)) return;
  Reflect.get(error, "metadata")?.set("pulumi-error-already-reported", "true");
}

/**
 * Switches off the debugger that the SDK enables in every program, if the program runs on Node.js
 * 20. With a debugger, Node.js 20 visits every path through the promises that wait for an async
 * function whenever the function throws. Outputs multiply those paths, so a refusal would hang the
 * program until the machine has no memory left.
 *
 * The SDK uses the debugger only to name the file of a function that cannot be serialized, and
 * keeps the names of the files that are already loaded.
 */
export async function disableDebuggerOfNode20(): Promise<void> {
  if (!process.versions.node.startsWith("20.")) return;
  const hooks = sdkRequire("./runtime/closure/v8Hooks.js");
  const session = await internal<() => Promise<Session>>(hooks, "getSessionAsync")();
  session.post("Debugger.disable");
}

/**
 * Returns the URNs under which a resource may be recorded in the Pulumi state: the current URN, the
 * resource's aliases, and the URNs that follow from the aliases of its parents.
 */
export const possibleUrns = (resource: pulumi.Resource): Promise<readonly string[]> =>
  cached(knownUrns, resource, () => findUrns(resource));

const knownUrns = new WeakMap<pulumi.Resource, Promise<readonly string[]>>();

async function findUrns(resource: pulumi.Resource): Promise<readonly string[]> {
  const own =
    (await valueIfKnown([
      resource.urn,
      ...internal<pulumi.Output<string>[]>(resource, "__aliases"),
    ])) ?? [];
  if (!own[0]?.split("::")[2]?.includes("$")) return own;
  const parents = await possibleUrns(internal(resource, "__parentResource"));
  return [...new Set([...own, ...inheritedUrns(own, parents)])];
}

/**
 * Waits for the resources for which a component's children wait. The component's own URN is known
 * earlier, because only the children get the option `dependsOn`.
 */
export async function awaitDependencies(
  component: pulumi.Resource,
  { dependsOn }: pulumi.ResourceOptions = {},
): Promise<void> {
  type Gather = (given: typeof dependsOn) => Promise<pulumi.Resource[]>;
  type UrnsOf = (all: Set<pulumi.Resource>, excluded: Set<pulumi.Resource>) => Promise<unknown>;
  const gather = internal<Gather>(dependencies, "gatherExplicitDependencies");
  const urnsOf = internal<UrnsOf>(dependencies, "getAllTransitivelyReferencedResourceURNs");
  await valueIfKnown(component.urn);
  await urnsOf(new Set(await gather(dependsOn)), new Set([component]));
}

/**
 * Lets a component declare its children asynchronously, for example after reading the Pulumi state.
 * A `dependsOn` on the component still waits for these children. Overriding `initialize` would have
 * the same effect, but `initialize` runs before the constructor's arguments are available.
 */
export function declareChildrenAsync<T>(
  component: pulumi.ComponentResource,
  declare: () => Promise<T>,
): Promise<T> {
  const data = internal<Promise<unknown>>(component, "__data");
  const children = declaring.run(component, declare).catch((error: unknown) => {
    throw asRefusal(error, component);
  });
  // Code inside the callback that declares the component's children must not wait for those
  // children. A child that depends on one of its parents would otherwise wait for itself.
  const get = () => (declaring.getStore() === component ? data : children.then(() => data));
  Object.defineProperty(component, "__data", { get });
  return children;
}

const declaring = new AsyncLocalStorage<pulumi.ComponentResource>();

/**
 * Declares a child resource with a transformation that runs after all other transformations. A
 * transformation in the child's options would run before the transformations of its parents and of
 * the stack.
 */
export function withFinalTransformation<T>(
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
 * Returns an `ignoreChanges` list that can be filled after the resource is declared. The SDK reads
 * the list once all of the resource's inputs are resolved, so one input must wait until `fill` has
 * been called.
 */
export function deferredIgnoreChanges(): {
  readonly list: string[];
  fill(items: readonly string[]): void;
} {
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
