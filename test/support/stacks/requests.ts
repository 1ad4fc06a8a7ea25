import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import type { StoredResource } from "../../../components/internal/state/resource.ts";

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
