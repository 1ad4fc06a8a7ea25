import * as pulumi from "@pulumi/pulumi";
import { engineOf } from "../host/engine/engine.ts";
import { sshDestinationsOf } from "../host/engine/engineShell.ts";
import { reportDrift, reportUnknown } from "../internal/pulumi/probing.ts";
import { connection, refusal } from "../internal/pulumi/sdk.ts";
import { LOCAL_PREAMBLE, WITHOUT_DOCKER_DEFAULTS } from "../internal/shell/scriptText.ts";
import { hasText } from "../internal/state/scriptRun.ts";
import { digest } from "../internal/util/digest.ts";
import { quote } from "../internal/util/quote.ts";
import { connectCommand, inNetworkOf, ProbeFailure } from "./connect.ts";
import {
  type ExpectedReachability,
  ownEndpoints,
  PROBES,
  routesOf,
  senderCommands,
} from "./expectation.ts";
import { lastProbeOf, type NoProbeRun, type ProbeRun, WORKSTATION } from "./probeStep.ts";
import { type AskedOnEngine, askEngine, EndProblem } from "./question.ts";
import { type ExplainCommand, explainCommandOn, violationsOf } from "./violations.ts";

// Decides whether the probe step of a `Reachability` runs in this update, and judges its output.

/** The time limit for one temporary container. */
const PROBE_LIMIT_SEC = 60;

export interface Inputs {
  readonly from: string;
  readonly to: string;
  readonly port: number;
  readonly expect: ExpectedReachability;
  readonly image: string;
}

interface Expected {
  readonly asked: AskedOnEngine;
  readonly expect: ExpectedReachability;
  readonly explain: ExplainCommand;
}

type Plan = (ProbeRun & Expected) | NoProbeRun;

/**
 * Decides whether the TCP probe must run, by comparing the current state of both containers with
 * the last probe in the Pulumi state. Changes nothing.
 */
export async function planProbe(
  component: pulumi.Resource,
  inputs: Inputs | undefined,
): Promise<Plan> {
  // Under Pulumi's test mocks there is no Docker engine to read.
  if (!connection()) return { action: "keep" };
  const [engine, last] = await Promise.all([engineOf(component), lastProbeOf(component)]);
  const isPreview = pulumi.runtime.isDryRun();
  const later = { action: "probe later", shell: engine?.shell ?? WORKSTATION } as const;
  if (!inputs || (!engine && isPreview)) return later;
  if (!engine)
    throw refusal(
      "the engine's host is gone, so nothing can be probed. Remove this expectation",
      component,
    );

  const asked = await askEngine(engine, inputs.from, inputs.to, inputs.port).catch(
    (error: Error) => error,
  );
  if (asked instanceof Error) {
    if (asked instanceof EndProblem) {
      if (!isPreview) throw refusal(asked.message, component);
      await reportDrift(asked.message, component);
      return later;
    }
    const reason = `cannot read the sender and the target from the engine: ${asked.message}`;
    if (!isPreview) throw refusal(reason, component);
    await reportUnknown(reason, component);
    return last ? { action: "keep" } : later;
  }

  const script = scriptOf(asked, inputs);
  const explain = explainCommandOn(sshDestinationsOf([engine.shell]));
  const expected = { asked, expect: inputs.expect, explain };
  const hasProbed = hasText(last, script);
  const hasPassed = hasProbed && failureOf(expected, last?.output ?? "") === undefined;
  if (hasPassed) return { action: "keep" };
  if (hasProbed) await reportDrift("the last probe has failed, so the probe runs again", component);
  return { action: "probe", shell: engine.shell, script, last, ...expected };
}

/**
 * Returns the script that tries the TCP connections. The first line has a digest of both
 * containers' networks and ports, so that Pulumi reruns the script after any change to them, even
 * if the probed addresses stay the same.
 */
function scriptOf(asked: AskedOnEngine, { image, expect }: Inputs): string {
  const probes = [
    inNetworkOf(
      `container:${asked.targetId}`,
      image,
      connectCommand(PROBES.target, ownEndpoints(asked)),
    ),
    ...senderCommands(asked, routesOf(asked), asked.senderId, image),
  ];
  const lines = probes.map(
    (command) => `timeout ${PROBE_LIMIT_SEC} ${command.map(quote).join(" ")} </dev/null 2>&1 || :`,
  );
  return [
    `# ${expect} ${digest(asked)}`,
    WITHOUT_DOCKER_DEFAULTS + LOCAL_PREAMBLE,
    ...lines,
    "",
  ].join("\n");
}

export function judge(component: pulumi.Resource, plan: Plan, printed: string): boolean {
  const failure =
    plan.action === "probe" && !pulumi.runtime.isDryRun() ? failureOf(plan, printed) : undefined;
  if (failure !== undefined) throw refusal(failure, component);
  return true;
}

/**
 * Returns the error message for the user, or undefined if the TCP probe found the connection open
 * or blocked as expected.
 */
function failureOf({ asked, expect, explain }: Expected, printed: string): string | undefined {
  try {
    const violations = violationsOf(asked, expect, printed, explain);
    return violations.length === 0
      ? undefined
      : violations.map(({ what, fix }) => `${what}\nFix: ${fix}`).join("\n");
  } catch (error) {
    if (error instanceof ProbeFailure)
      return `${error.message}\nFix: set the argument image to the id of an image that has BusyBox`;
    throw error;
  }
}
