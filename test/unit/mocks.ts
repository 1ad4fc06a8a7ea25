import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import * as pulumi from "@pulumi/pulumi";
import { withVerbs } from "../../components/host/script/verbs.ts";
import { assignments, readScript } from "../../components/internal/shell/scriptText.ts";
import type { StoredResource } from "../../components/internal/state/resource.ts";
import { withoutStackTraces } from "../support/stackTraces.ts";

export type Registered = pulumi.runtime.MockResourceArgs;

/**
 * Enables Pulumi's mocks, and returns a list that grows as resources are registered. `outputsOf`
 * adds outputs to a resource, or overrides some.
 */
export async function recordResources(
  identity = { project: "dockernet", stack: "practice" },
  outputsOf: (resource: Registered) => object | undefined = () => undefined,
): Promise<Registered[]> {
  const seen: Registered[] = [];
  // Issue the certificates up front, because issuing them takes longer than `settled` waits.
  issuedCertificates();
  await pulumi.runtime.setMocks(
    {
      newResource: (args) => {
        seen.push(args);
        return {
          id: `${args.name}-id`,
          state: {
            ...args.inputs,
            imageId: `sha256:${args.name}`,
            networkDatas: [{ ipAddress: "172.30.5.2" }],
            stdout: args.name.includes("-certificates")
              ? certificatesFor(String(args.inputs.stdin))
              : `<dockernet:1>\n${printedBy(args.name)}\n</dockernet:1>`,
            ...outputsOf(args),
          },
        };
      },
      call: (args) => {
        throw new Error(`unexpected provider call ${args.token}`);
      },
    },
    identity.project,
    identity.stack,
  );
  return seen;
}

const CERTIFICATES = new URL("../../components/etcd/certificates/certificates.sh", import.meta.url);
let issued: string | undefined;

/**
 * Returns the cached output of certificates.sh for a single member called NAME. The certificates
 * must be real, because components check that each certificate matches its key.
 */
export function issuedCertificates(): string {
  const variables = { MEMBERS: "NAME 127.0.0.1", ROTATION: "", DAYS: "1", TOKEN: "t" };
  const input = `${assignments(variables)}\n${withVerbs(readScript(CERTIFICATES))}`;
  issued ??= spawnSync("sh", ["-s", "--", "up"], { input, encoding: "utf8" }).stdout;
  return issued;
}

/**
 * Returns the output of `issuedCertificates`, with one member line for each of the script's
 * MEMBERS.
 */
function certificatesFor(script: string): string {
  const members = /^MEMBERS='([^']*)'/m.exec(script)?.[1]?.split("\n") ?? [];
  return issuedCertificates().replace(/^member \S+ \S+ (.*)$/m, (_, pair) =>
    members.map((member) => `member ${member} ${pair}`).join("\n"),
  );
}

/** Returns the fake output of a host script, chosen by the script's resource name. */
const printedBy = (name: string): string => {
  if (/^swarm-\S*node\d/.test(name)) return "cluster c1\ntoken SWMTKN-1-abc-def\nnode n1";
  return name.includes("-creation") ? "etcd-cluster-0123456789ab" : "key\nssh-ed25519 AAAA";
};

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
 * Waits until a program has registered all its resources, meaning that none was added for 50 ms.
 */
export async function settled(seen: readonly Registered[]): Promise<void> {
  for (let count = -1; count !== seen.length; ) {
    count = seen.length;
    await withoutStackTraces(() => new Promise((resolve) => setTimeout(resolve, 50)));
  }
}

/** A resource registration request. Unlike the mocks' arguments, it includes resource options. */
export interface Request {
  readonly getType: () => string;
  readonly getName: () => string;
  readonly getParent: () => string;
  readonly getDependenciesList: () => string[];
  readonly getDeletedwith: () => string;
  readonly getPropertydependenciesMap: () => Map<string, { readonly getUrnsList: () => string[] }>;
  readonly getProvider: () => string;
  readonly getReplaceonchangesList: () => string[];
  readonly getReplaceWithList: () => string[];
  readonly getProtect: () => boolean;
  readonly getIgnorechangesList: () => string[];
  readonly getAliasesList: () => {
    readonly getSpec: () =>
      | { readonly getName: () => string; readonly getParenturn: () => string }
      | undefined;
  }[];
}

/** Returns the registration request of the resource with this type and name. */
export const requestOf = (requests: readonly Request[], type: string, name: string): Request =>
  requests.find((each) => each.getType() === type && each.getName() === name) ??
  assert.fail(`no ${type} named ${name}`);

type Response = { readonly getUrn: () => string; readonly getId: () => string };
type Done = (error: unknown, response: Response) => void;

/** Calls `observe` with each registration request that reaches the mocks from now on. */
function observeRequests(observe: (request: Request, done: Done) => Done): void {
  const monitor = pulumi.runtime.getMonitor() as unknown as {
    registerResource: (request: Request, done: Done) => unknown;
  };
  const register = monitor.registerResource.bind(monitor);
  monitor.registerResource = (request, done) => register(request, observe(request, done));
}

/** Returns a list that collects every registration request that reaches the mocks from now on. */
export function recordRequests(): Request[] {
  const requests: Request[] = [];
  observeRequests((request, done) => {
    requests.push(request);
    return done;
  });
  return requests;
}

/** Returns a list that collects the resources, with the edges that a Pulumi state would record. */
export function recordState(): StoredResource[] {
  const state: StoredResource[] = [];
  observeRequests((request, done) => (error, response) => {
    const byProperty = [...request.getPropertydependenciesMap().entries()];
    state.push({
      urn: response.getUrn(),
      id: response.getId(),
      type: request.getType(),
      provider: request.getProvider(),
      deletedWith: request.getDeletedwith() || undefined,
      replaceWith: request.getReplaceWithList(),
      propertyDependencies: Object.fromEntries(
        byProperty.map(([key, dependencies]) => [key, dependencies.getUrnsList()]),
      ),
    });
    done(error, response);
  });
  return state;
}
