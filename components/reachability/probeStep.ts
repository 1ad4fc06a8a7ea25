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
  violationsOf,
} from "./expectation.ts";
import { type AskedOnEngine, askEngine, EndProblem } from "./question.ts";

// The step of a `Reachability`: whether it runs in this update, its inputs, and the verdict on its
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

/** What the step does in this run. */
type Plan =
  | {
      readonly action: "probe";
      readonly engine: Engine;
      readonly last: LastProbe | undefined;
      readonly asked: AskedOnEngine;
      readonly expect: ExpectedReachability;
      readonly script: string;
    }
  /** The last probe stays valid, or nothing can be known. */
  | { readonly action: "keep" }
  /** A preview does not know the ends yet, or the update may start them first. */
  | { readonly action: "probe later" };

/** Compares both ends with the last probe. It only reads. */
export async function planProbe(
  component: pulumi.Resource,
  inputs: Inputs | undefined,
): Promise<Plan> {
  // Mocks have no engine.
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
    const reason =
      asked instanceof EndProblem
        ? asked.message
        : `cannot read both ends from the engine: ${asked.message}`;
    if (!isPreview) throw refusal(reason, component);
    await (asked instanceof EndProblem ? reportDrift : reportUnknown)(reason, component);
    return { action: asked instanceof EndProblem || !last ? "probe later" : "keep" };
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
 * The digest makes any change of an end a change of the step, also a change that the connections do
 * not show.
 */
function scriptOf(asked: AskedOnEngine, { image, expect }: Inputs): string {
  const probes = [
    inNetworkOf(
      `container:${asked.targetId}`,
      image,
      connectCommand(PROBES.target, ownEndpoints(asked)),
    ),
    inNetworkOf(
      `container:${asked.senderId}`,
      image,
      connectCommand(PROBES.sender, routesOf(asked)),
    ),
  ];
  const lines = probes.map(
    (command) => `timeout ${PROBE_LIMIT_SEC} ${command.map(quote).join(" ")} </dev/null 2>&1 || :`,
  );
  return [`# ${expect} ${digest(asked)}`, LOCAL_PREAMBLE, ...lines, ""].join("\n");
}

const STEP_INPUTS = ["create", "environment", "interpreter", "logging", "stdin"];

/** The step `probe`, which only measures. The program judges its output. */
export function declareProbe(
  component: pulumi.Resource,
  name: string,
  plan: Plan,
  inputs: pulumi.Output<Inputs>,
  opts: pulumi.ComponentResourceOptions | undefined,
): local.Command {
  const options = { ...commandOptions(component), parent: component, dependsOn: opts?.dependsOn };
  // How this machine reaches the engine may differ from a colleague's, and is no reason to probe.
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
    // The number makes an update of a probe that has failed.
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

/** Undefined if the expectation holds. */
function failureOf(
  asked: AskedOnEngine,
  expect: ExpectedReachability,
  printed: string,
): string | undefined {
  try {
    const breaches = violationsOf(asked, expect, printed);
    return breaches.length === 0
      ? undefined
      : breaches.map(({ what, fix }) => `${what}\nFix: ${fix}`).join("\n");
  } catch (error) {
    if (error instanceof ProbeFailure)
      return `${error.message}\nFix: give the argument image the id of an image with BusyBox`;
    throw error;
  }
}
