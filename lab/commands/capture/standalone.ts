import type { Command } from "commander";
import { hostId, parseNodeId } from "../../../components/lib/util/nodeId.ts";
import type { TopologyNode } from "../../../stacks/topology/topology.ts";
import { LabError } from "../../hosts/errors.ts";
import { findNamed } from "../../network/trace/named.ts";
import { bareContext, type Context } from "../../verify/findings/context.ts";
import { type Options, run, withOptions } from "./run.ts";

/** The command of the npm package, which knows no environments. */
export const standaloneCapture = (): Command =>
  withOptions()
    .argument("<object>", "a container, a Compose service, a network namespace or `host`")
    .argument("[other]", "the other end")
    .action(captureStandalone);

export async function captureStandalone(object: string, other: string | undefined, options: Options): Promise<void> {
  const context = bareContext();
  await run(
    context,
    await nodeOf(context, object),
    other === undefined ? undefined : await nodeOf(context, other),
    options,
  );
}

async function nodeOf({ here }: Context, text: string): Promise<TopologyNode> {
  const found = await findNamed(here, text);
  if (!found) throw new LabError(`there is no container or namespace ${text}`);
  const { id, container } = found;
  if (id === hostId(undefined)) return { id, kind: "host", name: here.name, facts: {} };
  return {
    id,
    kind: container ? "container" : "namespace",
    name: parseNodeId(id).name,
    in: hostId(undefined),
    facts: {},
  };
}
