import * as z from "zod";
import type { StoredResource } from "./resource.ts";
import { revealed } from "./secrets.ts";

// The state as `pulumi stack export` prints it. The schemas keep the fields that they do not name,
// because an edited state is imported again.

const Urns = z.array(z.string()).optional();
const Values = z.record(z.string(), z.unknown()).optional();

const Resource: z.ZodType<StoredResource> = z.looseObject({
  urn: z.string(),
  type: z.string(),
  id: z.string().optional(),
  parent: z.string().optional(),
  provider: z.string().optional(),
  dependencies: Urns,
  inputs: Values,
  outputs: Values,
});

/** `type` is such as `creating`. */
const PendingOperation = z.looseObject({ type: z.string(), resource: Resource });
export type PendingOperation = z.infer<typeof PendingOperation>;

const SecretsProvider = z.looseObject({
  type: z.string(),
  state: z.looseObject({ salt: z.string().optional() }).nullish(),
});

export const ExportedState = z.looseObject({
  deployment: z
    .looseObject({
      secrets_providers: SecretsProvider.optional(),
      pending_operations: z.array(PendingOperation).nullish(),
      resources: z.array(Resource).nullish(),
    })
    .nullish(),
});
export type ExportedState = z.infer<typeof ExportedState>;

/**
 * Returns a copy to read from, as a running program would see the resource. A pending creation has
 * only inputs. An import of the copy would store the secrets in plain text.
 */
export const inPlain = (resource: StoredResource): StoredResource =>
  revealed({ ...resource, outputs: { ...resource.inputs, ...resource.outputs } }) as StoredResource;
