import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { LOCAL_PREAMBLE } from "../host-script/scriptText.ts";
import { commandOptions } from "../lib/pulumi/commandProvider.ts";
import { type Engine, engineOf } from "../lib/pulumi/engine.ts";
import { gated } from "../lib/pulumi/gated.ts";
import { reportDrift, reportUnknown } from "../lib/pulumi/probing.ts";
import { type RecordedResource, recordedChild } from "../lib/pulumi/recorded.ts";
import { connection, possibleUrns, refusal, unknown } from "../lib/pulumi/sdk.ts";
import { digest } from "../lib/util/digest.ts";
import { quote } from "../lib/util/quote.ts";
import { connectCommand, inNetworkOf, ProbeFailure } from "./connect.ts";
import {
  type ExpectedReachability,
  ownEndpoints,
  PROBES,
  routesOf,
  senderCommands,
  violationsOf,
} from "./expectation.ts";
import { type AskedOnEngine, askEngine, EndProblem } from "./question.ts";

// The probe step of a `Reachability` is the command resource that tries the TCP connections. This
// file decides whether the step runs in this update, declares the step, and judges the step's
// output.

const PROBE_LIMIT_SEC = 60;

export interface Inputs {
  readonly from: string;
  readonly to: string;
  readonly port: number;
  readonly expect: ExpectedReachability;
  readonly image: string;
}

type LastProbe = RecordedResource<{ create: string; stdin: string; stdout: string }>;

/** Whether the current preview or update runs the TCP probe, keeps its result or postpones it. */
type Plan =
  | {
      readonly action: "probe";
      readonly engine: Engine;
      readonly last: LastProbe | undefined;
      readonly asked: AskedOnEngine;
      readonly expect: ExpectedReachability;
      readonly script: string;
    }
  /** Do not rerun the TCP probe: its last result is still valid, or the engine cannot be read. */
  | { readonly action: "keep" }
  /**
   * Leave the TCP probe to the update: the preview does not know both containers yet, or the update
   * may start them first.
   */
  | { readonly action: "probe later" };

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
  const [engine, last] = await Promise.all([
    engineOf(component),
    possibleUrns(component).then(
      (urns): Promise<LastProbe | undefined> =>
        recordedChild(urns, "command:local:Command", "-probe"),
    ),
  ]);
  const isPreview = pulumi.runtime.isDryRun();
  if (!inputs || (!engine && isPreview)) return { action: "probe later" };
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
      return { action: "probe later" };
    }
    const reason = `cannot read the sender and the target from the engine: ${asked.message}`;
    if (!isPreview) throw refusal(reason, component);
    await reportUnknown(reason, component);
    return { action: last ? "keep" : "probe later" };
  }

  const script = scriptOf(asked, inputs);
  const hasPassed =
    last?.stdin === script && failureOf(asked, inputs.expect, last.stdout ?? "") === undefined;
  if (hasPassed) return { action: "keep" };
  if (last?.stdin === script)
    await reportDrift("the last probe has failed, so the probe runs again", component);
  return { action: "probe", engine, last, asked, expect: inputs.expect, script };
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
  return [`# ${expect} ${digest(asked)}`, LOCAL_PREAMBLE, ...lines, ""].join("\n");
}

const STEP_INPUTS = ["create", "environment", "interpreter", "logging", "stdin"];

/**
 * Declares the command resource `NAME-probe`, which only tries the TCP connections. {@link judge}
 * compares its output with the expectation.
 */
export function declareProbe(
  component: pulumi.Resource,
  name: string,
  plan: Plan,
  inputs: pulumi.Output<Inputs>,
  opts: pulumi.ComponentResourceOptions | undefined,
): local.Command {
  const options = { ...commandOptions(component), parent: component, dependsOn: opts?.dependsOn };
  // Each workstation may connect to the engine differently, which changes the command's inputs.
  // Ignore the inputs while the last result is kept, so that a colleague's `pulumi up` does not
  // probe again.
  if (plan.action === "keep")
    return new local.Command(`${name}-probe`, {}, { ...options, ignoreChanges: STEP_INPUTS });
  if (plan.action === "probe later") {
    const later = pulumi.output(unknown as string);
    return new local.Command(
      `${name}-probe`,
      { create: later, stdin: later },
      { ...options, ignoreChanges: ["environment", "interpreter", "logging"] },
    );
  }
  const { shell } = plan.engine;
  const guarded = <T>(value: T): pulumi.Input<T> =>
    shell.isSecret ? (pulumi.secret(value) as pulumi.Input<T>) : value;
  const attempt = Number(plan.last?.create?.split(" ").at(-1) ?? 0) + 1;
  const args = {
    interpreter: guarded([...shell.interpreter]),
    environment: guarded(shell.environment),
    // A new attempt number makes Pulumi rerun a failed probe whose script is unchanged.
    create: `sh -s probe ${attempt}`,
    stdin: gated(plan.script, inputs),
    logging: "none" as const,
  };
  return new local.Command(`${name}-probe`, args, options);
}

export function judge(component: pulumi.Resource, plan: Plan, printed: string): boolean {
  const failure =
    plan.action === "probe" && !pulumi.runtime.isDryRun()
      ? failureOf(plan.asked, plan.expect, printed)
      : undefined;
  if (failure !== undefined) throw refusal(failure, component);
  return true;
}

/**
 * Returns the error message for the user, or undefined if the TCP probe found the connection open
 * or blocked as expected.
 */
function failureOf(
  asked: AskedOnEngine,
  expect: ExpectedReachability,
  printed: string,
): string | undefined {
  try {
    const violations = violationsOf(asked, expect, printed);
    return violations.length === 0
      ? undefined
      : violations.map(({ what, fix }) => `${what}\nFix: ${fix}`).join("\n");
  } catch (error) {
    if (error instanceof ProbeFailure)
      return `${error.message}\nFix: set the argument image to the id of an image that has BusyBox`;
    throw error;
  }
}
