import type { Command } from "commander";
import { LabError } from "../../hosts/errors.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import type { CaptureTarget } from "../../network/capture/taps.ts";
import { findNamed } from "../../network/trace/named.ts";
import { requireEngine } from "../../operate/state/engineIdentity.ts";
import { environments } from "../../operate/state/environments.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { contextOf, type EnvironmentContext } from "../../verify/findings/context.ts";
import { inventoryOf } from "../../verify/findings/inventory.ts";
import { findNode } from "../explain/explain.ts";
import { chosenInventory } from "../terminal/hostOption.ts";
import { captureCommandWithOptions, type Options, run } from "./run.ts";
import { captureStandalone } from "./standalone.ts";

export const captureCommand = (): Command =>
  captureCommandWithOptions()
    .argument(
      "<environment>",
      "stack of this project; leave it out for any container or namespace of this host",
    )
    .argument(
      "[object]",
      "host, container, namespace, network, port or etcd member, named as for lab explain",
    )
    .argument("[other]", "second object, to follow the packets between the two")
    .action(captureNamed);

async function captureNamed(
  first: string,
  object: string | undefined,
  other: string | undefined,
  options: Options,
): Promise<void> {
  const { host } = options;
  if (host && other !== undefined) throw new LabError("--host takes objects, and no environment");
  if (other === undefined && (host || !environments().includes(first))) {
    const inventory = await chosenInventory(options);
    if (host || object === undefined || (await ignoreProbeError(findNamed(inventory, first))))
      return captureStandalone(inventory, first, object, options);
  }
  if (object === undefined)
    throw new LabError(
      `name an object of environment ${first}; npx lab inspect ${first} lists them`,
    );
  const context = contextOf(first, await readOutputs(first));
  await requireEngine(first);
  const start = await findTarget(context, object);
  const end = other === undefined ? undefined : await findTarget(context, other);
  await run(inventoryOf(context), start, end, options);
}

async function findTarget(context: EnvironmentContext, text: string): Promise<CaptureTarget> {
  const { id, kind, name, facts } = await findNode(context, text);
  const published = context.outputs.topology.links.find(
    (link) => link.kind === "publish" && link.from === id,
  );
  return { id, kind, name, facts: { ...facts, containerPort: published?.facts.port } };
}
