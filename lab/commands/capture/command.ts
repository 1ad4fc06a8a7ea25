import type { Command } from "commander";
import { LabError } from "../../cli/errors.ts";
import { bareContext, contextOf } from "../../findings/context.ts";
import { ifSeen } from "../../observe/probeError.ts";
import { requireEngine } from "../../state/engineIdentity.ts";
import { environments } from "../../state/environments.ts";
import { readOutputs } from "../../state/outputs.ts";
import { findNamed } from "../../trace/named.ts";
import { findNode } from "../explain/explain.ts";
import { type Options, run, withOptions } from "./run.ts";
import { captureStandalone } from "./standalone.ts";

export const captureCommand = (): Command =>
  withOptions()
    .argument("<environment>", "stack of this project; leave it out for any container or namespace of this host")
    .argument("[object]", "host, container, namespace, network, port or etcd member, named as for lab explain")
    .argument("[other]", "the other end")
    .action(captureNamed);

async function captureNamed(
  first: string,
  object: string | undefined,
  other: string | undefined,
  options: Options,
): Promise<void> {
  const mayBeObject = other === undefined && !environments().includes(first);
  if (mayBeObject && (object === undefined || (await ifSeen(findNamed(bareContext().here, first)))))
    return captureStandalone(first, object, options);
  if (object === undefined)
    throw new LabError(`name an object of environment ${first}; npx lab inspect ${first} lists them`);
  const context = contextOf(first, await readOutputs(first));
  await requireEngine(first);
  await run(
    context,
    await findNode(context, object),
    other === undefined ? undefined : await findNode(context, other),
    options,
  );
}
