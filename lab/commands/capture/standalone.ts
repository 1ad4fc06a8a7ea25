import type { Command } from "commander";
import { hostId, hostOf, parseNodeId } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import type { CaptureTarget } from "../../network/capture/taps.ts";
import { hostIn, type Inventory } from "../../network/inventory.ts";
import { findNamed } from "../../network/trace/named.ts";
import { chosenInventory } from "../terminal/hostOption.ts";
import { captureCommandWithOptions, type Options, run } from "./run.ts";

/** Builds the `capture` command of the npm package, which works without an environment. */
export const standaloneCapture = (): Command =>
  captureCommandWithOptions()
    .argument("<object>", "a container, a Compose service, a network namespace or `host`")
    .argument("[other]", "second object, to follow the packets between the two")
    .action(async (object: string, other: string | undefined, options: Options) =>
      captureStandalone(await chosenInventory(options), object, other, options),
    );

export async function captureStandalone(
  inventory: Inventory,
  object: string,
  other: string | undefined,
  options: Options,
): Promise<void> {
  const start = await nodeOf(inventory, object);
  const nearest = hostIn(inventory, hostOf(start.id));
  const end = other === undefined ? undefined : await nodeOf(inventory, other, nearest);
  await run(inventory, start, end, options);
}

async function nodeOf(
  inventory: Inventory,
  text: string,
  nearest?: ObservedHost,
): Promise<CaptureTarget> {
  const found = await findNamed(inventory, text, nearest);
  if (!found) throw new LabError(`there is no container or namespace ${text}`);
  const { id, container, host } = found;
  if (id === hostId(host.on)) return { id, kind: "host", name: host.name, facts: {} };
  return {
    id,
    kind: container ? "container" : "namespace",
    name: parseNodeId(id).name,
    facts: {},
  };
}
