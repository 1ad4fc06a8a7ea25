import type { Command } from "commander";
import { LabError } from "../../hosts/errors.ts";
import { ifSeen } from "../../hosts/probeError.ts";
import { findNamed } from "../../network/trace/named.ts";
import { requireEngine } from "../../operate/state/engineIdentity.ts";
import { environments } from "../../operate/state/environments.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { bareContext, contextOf } from "../../verify/findings/context.ts";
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
