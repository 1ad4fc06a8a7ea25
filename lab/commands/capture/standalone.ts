import type { Command } from "commander";
import { hostId, parseNodeId } from "../../../components/lib/util/nodeId.ts";
import { LabError } from "../../hosts/errors.ts";
import type { CaptureTarget } from "../../network/capture/taps.ts";
import { type Inventory, localInventory } from "../../network/inventory.ts";
import { findNamed } from "../../network/trace/named.ts";
import { captureCommandWithOptions, type Options, run } from "./run.ts";

/** Builds the `capture` command of the npm package, which works without an environment. */
export const standaloneCapture = (): Command =>
  captureCommandWithOptions()
    .argument("<object>", "a container, a Compose service, a network namespace or `host`")
    .argument("[other]", "second object, to follow the packets between the two")
    .action(captureStandalone);

export async function captureStandalone(
  object: string,
  other: string | undefined,
  options: Options,
): Promise<void> {
  const inventory = localInventory();
  await run(
    inventory,
    await nodeOf(inventory, object),
    other === undefined ? undefined : await nodeOf(inventory, other),
    options,
  );
}

async function nodeOf({ here }: Inventory, text: string): Promise<CaptureTarget> {
  const found = await findNamed(here, text);
  if (!found) throw new LabError(`there is no container or namespace ${text}`);
  const { id, container } = found;
  if (id === hostId(undefined)) return { id, kind: "host", name: here.name, facts: {} };
  return {
    id,
    kind: container ? "container" : "namespace",
    name: parseNodeId(id).name,
    facts: {},
  };
}
