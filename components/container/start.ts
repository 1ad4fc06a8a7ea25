import { setTimeout } from "node:timers/promises";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { connection } from "../lib/connection.ts";
import { valueIfKnown } from "../lib/valueIfKnown.ts";
import type { ContainerArgs } from "./args.ts";
import { type Engine, engineOf, type Inspected } from "./engine.ts";
import { LINES, startReport } from "./report.ts";

/** All containers are inspected at the same moments, so that they share a command. */
const POLL_MS = 2_000;
/** The output is read this long before the provider gives up, because the program ends with that failure. */
const MARGIN_SEC = 2;
/** Number of restarts after which a container counts as failed. One or two may come from a service that is not up yet. */
const RESTARTS = 3;

/**
 * Says why a new container does not get ready: the provider says only that it is not healthy, and only after the whole timeout.
 * `id` ends the watch. This uses the docker command, because the provider's `getLogs` fails on lines of certain lengths, and it is not
 * an `onError` hook, because that hides the errors of a later `pulumi destroy` and crashes Pulumi's mocks.
 */
export function watchStart(
  component: pulumi.Resource,
  args: ContainerArgs,
  inputs: docker.ContainerArgs,
  id: pulumi.Output<string>,
): void {
  if (!inputs.wait || pulumi.runtime.isDryRun()) return;
  const ended = new AbortController();
  const end = () => ended.abort();
  valueIfKnown(id).then(end, end);
  // It got ready, or its inputs failed. The provider's result does not depend on the watch.
  watch(component, args, inputs, ended.signal).catch(() => undefined);
}

async function watch(
  component: pulumi.Resource,
  args: ContainerArgs,
  inputs: docker.ContainerArgs,
  signal: AbortSignal,
): Promise<void> {
  const began = Date.now();
  const engine = await engineOf(component);
  const [name, timeoutSec = 0] = (await valueIfKnown([inputs.name, inputs.waitTimeout] as const)) ?? [];
  if (!engine || name === undefined) return;
  const limitMs = 1000 * Math.max(timeoutSec - MARGIN_SEC, timeoutSec / 2);
  let skewMs: number | undefined;
  for (let due = Number.POSITIVE_INFINITY; ; ) {
    await setTimeout(Math.min(POLL_MS - (Date.now() % POLL_MS), due - Date.now()), undefined, { signal, ref: false });
    // With the Automation API the process outlives a failed update.
    if (!connection()?.isOpen()) return;
    const found = await engine.inspect(name);
    due = Number.POSITIVE_INFINITY;
    if (!found || found.State.Health?.Status === "healthy") continue;
    skewMs ??= await clockSkewMs(engine);
    const created = Date.parse(found.Created) - skewMs;
    // The container that is being replaced, or someone else's.
    if (created < began) continue;
    due = created + limitMs;
    if (!hasFailed(found) && Date.now() < due) continue;

    // Some log drivers keep nothing.
    const output = await engine
      .run(["logs", "--tail", String(LINES), found.Id], { withErrors: true })
      .catch(() => undefined);
    signal.throwIfAborted();
    const report = startReport({ found, output, args, exited: hasFailed(found) });
    if (!hasFailed(found)) return pulumi.log.warn(report, component);
    await pulumi.log.error(report, component);
    // Nothing else ends the provider's wait. Named and inherited volumes stay.
    await engine.run(["rm", "--force", "--volumes", found.Id]);
    return;
  }
}

const hasFailed = ({ State, RestartCount }: Inspected): boolean =>
  ["exited", "dead"].includes(State.Status) || RestartCount >= RESTARTS;

/** How far the engine's clock is ahead. */
const clockSkewMs = async (engine: Engine): Promise<number> =>
  engine.remote ? Date.parse(await engine.run(["info", "--format", "{{.SystemTime}}"])) - Date.now() : 0;
