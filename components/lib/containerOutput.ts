import { execFile } from "node:child_process";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { isOnOtherEngine } from "./otherEngine.ts";

/** Number of lines of a container's output in a message. */
const LINES = 10;
/** The output is read this long before the provider gives up, because the program ends with that failure. */
const MARGIN_SEC = 2;
const LONGEST_QUEUE_MS = 30 * 60_000;

/** The last lines of a container's output, without control characters. */
export const lastLines = (output: string): string =>
  output
    .replace(/(?![\n\t])\p{Cc}/gu, "")
    .trim()
    .split("\n")
    .slice(-LINES)
    .join("\n");

/**
 * Shows the output of a new container that is about to fail its wait: the provider says only that it is not healthy. `ready` ends the
 * watch. It asks the docker command, because the provider's `getLogs` fails or crashes on lines of certain lengths, and it is no
 * `onError` hook, because that hides the errors of a later `pulumi destroy` and crashes Pulumi's mocks.
 */
export function watchStart(
  component: pulumi.Resource,
  inputs: docker.ContainerArgs,
  ready: pulumi.Output<unknown>,
): void {
  if (!inputs.wait || pulumi.runtime.isDryRun() || isOnOtherEngine(component)) return;
  const ended = new AbortController();
  ready.apply(() => ended.abort());
  pulumi.all([inputs.name, inputs.waitTimeout]).apply(([name = "", timeoutSec = 0]) => {
    void untilOverdue(name, 1000 * Math.max(timeoutSec - MARGIN_SEC, timeoutSec / 2), ended.signal)
      .then(async () => {
        const output = lastLines(await ask("logs", "--tail", String(LINES), "--", name));
        const said = output === "" ? "it has printed nothing" : `its last output:\n${output}`;
        if (!ended.signal.aborted) await pulumi.log.warn(`the container is not ready; ${said}`, component);
      })
      // It got ready, or its log driver keeps nothing. The provider's error does not depend on this.
      .catch(() => undefined);
  });
}

/** Resolves when a container of this name that did not exist before is `limitMs` old. Its creation may first wait for others. */
async function untilOverdue(name: string, limitMs: number, signal: AbortSignal): Promise<void> {
  const began = Date.now();
  for (let leftMs = limitMs; leftMs > 0; ) {
    await setTimeout(leftMs, undefined, { signal, ref: false });
    // A program of the Automation API outlives a failed update.
    if (Date.now() - began > limitMs + LONGEST_QUEUE_MS) throw new Error(`${name} was never created`);
    const created = Date.parse(
      await ask("container", "inspect", "--format", "{{.Created}}", "--", name).catch(() => ""),
    );
    leftMs = created >= began ? created + limitMs - Date.now() : limitMs;
  }
}

/** Both streams of a docker command, in their order. */
async function ask(...args: string[]): Promise<string> {
  const { stdout } = await promisify(execFile)("sh", ["-c", 'exec docker "$@" 2>&1', "sh", ...args], {
    timeout: 5_000,
  });
  return stdout.trim();
}
