import { isDeepStrictEqual } from "node:util";
import {
  type ExportedState,
  errorTail,
  type StoredResource,
} from "../../../components/internal/index.ts";
import { backUpStateFiles } from "../../../toolchain/copies.ts";
import { failWith } from "../../hosts/errors.ts";
import { exportState, importState } from "../../recovery/stack.ts";
import { NO_STACK } from "./stackExport.ts";

/**
 * Rewrites the resources in a stack's state by exporting and importing the state. `edit` receives
 * the resources with decrypted secrets. If Pulumi fails, the error message starts with `failure`.
 */
export async function editState(
  stack: string,
  failure: string,
  edit: (resources: readonly StoredResource[]) => readonly StoredResource[],
): Promise<void> {
  const fail = failWith(`${failure}:\n`);
  const exported = await exportState(stack).catch(
    (error): ExportedState => (NO_STACK.test(errorTail(error, 3)) ? {} : fail(error)),
  );
  const before = exported.deployment?.resources ?? [];
  const resources = edit(before);
  if (isDeepStrictEqual(resources, before)) return;
  // Leave a state with pending operations unchanged, because `pulumi stack import` would discard
  // the pending operations.
  if (exported.deployment?.pending_operations?.length) return;
  backUpStateFiles();
  await importState(stack, exported, resources).catch(fail);
}
