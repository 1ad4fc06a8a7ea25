import * as pulumi from "@pulumi/pulumi";
import type { Outcome } from "../../../container/declare/release.ts";
import type { Engine } from "../../../host/engine/engine.ts";
import { reportDrift, reportUnknown } from "../../../internal/pulumi/probing.ts";
import type { ProbeRecord } from "../../../internal/state/records/probe.ts";
import { digest } from "../../../internal/util/digest.ts";
import { causeOf } from "../../../internal/util/userError.ts";
import { ProbeFailure } from "../../../reachability/connect.ts";
import { lastProbeOf } from "../../../reachability/probeStep.ts";
import { type End, EndProblem, questionBetween, readEnd } from "../../../reachability/question.ts";
import type { ExplainCommand } from "../../../reachability/violations.ts";
import type { Outcomes } from "../../release/outcomes.ts";
import { fixFor } from "../obstacles.ts";
import {
  announceProbeStep,
  keepProbeStep,
  probeImageOf,
  runProbeStep,
  temporaryName,
} from "../scripts.ts";
import { explainCommandFrom, type Surroundings } from "../surroundings.ts";
import type { Expectation } from "./expectations.ts";
import { failedPairsOf, type Pair, type Trial, trialScript } from "./trial.ts";

interface Ends {
  readonly senders: readonly End<Engine>[];
  /** Empty if the target is an address or a DNS name. */
  readonly targets: readonly End<Engine>[];
}

/**
 * Declares the probe step of `reaches` or `blocked`, which runs if an end has changed or the last
 * probe has failed. Returns the failure, if there is a failure.
 */
export async function checkConnection(
  surroundings: Surroundings,
  outcomes: Outcomes,
  expectation: Expectation,
): Promise<string | undefined> {
  const { component, name } = surroundings.context;
  const { from, verb, to, port } = expectation;
  const infix = `-${from}-${verb}-${to}-${port}`;
  const step = `${name}${infix}`;
  const last = await lastProbeOf(component, infix);
  const isStarted = [from, to].some((end) => outcomes.get(end)?.some((each) => each.isStarted));

  if (pulumi.runtime.isDryRun()) {
    const willRun =
      isStarted || !last || (await hasDrifted(component, outcomes, expectation, last));
    const engines = [from, to].map((end) => outcomes.get(end)?.[0]?.engine);
    if (willRun) announceProbeStep(component, step, engines);
    else keepProbeStep(component, step, last);
    return undefined;
  }
  let ends: Ends;
  let trial: Trial | undefined;
  try {
    ends = await endsOf(outcomes, expectation);
    if (isStarted || !stillHolds(last, ends)) trial = await trialOf(ends, expectation);
  } catch (error) {
    keepProbeStep(component, step, last);
    return `nothing could be probed: ${causeOf(error)}`;
  }
  const [sender] = ends.senders;
  if (!trial || !sender) {
    keepProbeStep(component, step, last);
    return undefined;
  }

  const engines = [sender.engine, (ends.targets[0] ?? sender).engine] as const;
  const purpose = [surroundings.connected.plan.project.model.name, infix];
  const image = await probeImageOf(surroundings.context, temporaryName(purpose));
  const lines = trialScript(trial, ...engines, image);
  const printed = await runProbeStep(component, step, {
    engines,
    subject: subjectOf(ends),
    trial,
    lines,
    last,
  });
  if (printed === undefined) return undefined;
  const host = surroundings.connected.plan.services.find((each) => each.name === from)?.site.host;
  return failureOf(trial, printed, await explainCommandFrom(surroundings, host));
}

async function hasDrifted(
  component: pulumi.Resource,
  outcomes: Outcomes,
  expectation: Expectation,
  last: ProbeRecord,
): Promise<boolean> {
  try {
    const ends = await endsOf(outcomes, expectation);
    if (stillHolds(last, ends)) return false;
    if (last.subject === subjectOf(ends))
      await reportDrift(
        `${expectation.key}: the last probe has failed, so the probe runs again`,
        component,
      );
    return true;
  } catch (error) {
    if (error instanceof EndProblem) return true;
    await reportUnknown(`cannot read the ends of ${expectation.key}: ${causeOf(error)}`, component);
    return false;
  }
}

async function endsOf(outcomes: Outcomes, { from, to }: Expectation): Promise<Ends> {
  const read = async (service: string, { engine, id, latest }: Outcome): Promise<End<Engine>> => {
    if (!engine || !id) throw new EndProblem(`${service} has no container`);
    return readEnd(engine, service, latest ?? id);
  };
  const [senders = [], targets = []] = await Promise.all(
    [from, to].map((service) =>
      Promise.all((outcomes.get(service) ?? []).map((each) => read(service, each))),
    ),
  );
  return { senders, targets };
}

/** Leaves out the addresses and the host ports, which may change at each reboot. */
const subjectOf = ({ senders, targets }: Ends): string =>
  digest(
    [...senders, ...targets].map(({ id, endpoint }) => ({
      id,
      networks: Object.keys(endpoint.addresses),
    })),
  );

function stillHolds(last: ProbeRecord | undefined, ends: Ends): boolean {
  if (!last?.trial || last.subject !== subjectOf(ends)) return false;
  return failureOf(last.trial as Trial, last.output, () => "") === undefined;
}

async function trialOf(
  { senders, targets }: Ends,
  { verb, to, port }: Expectation,
): Promise<Trial> {
  const pairs: Pair[] = [];
  for (const sender of senders) {
    if (targets.length === 0)
      pairs.push({
        from: sender.endpoint.name,
        senderId: sender.id,
        endpoint: { address: to, port },
      });
    for (const target of targets)
      pairs.push({ ...(await questionBetween(sender, target, port)), name: to });
  }
  return { expected: verb === "reaches" ? "open" : "blocked", pairs };
}

/** Shows only the first pair that has failed, because replicas mostly fail alike. */
function failureOf(trial: Trial, printed: string, explain: ExplainCommand): string | undefined {
  try {
    const failed = failedPairsOf(trial, printed, explain);
    if (!failed[0]) return undefined;
    const { pair, violations } = failed[0];
    const command =
      "to" in pair
        ? explain(pair.from.name, `${pair.to.name}:${pair.port}`)
        : explain(pair.from, `${pair.endpoint.address}:${pair.endpoint.port}`);
    const lines = violations.flatMap(({ what, fix }) => [what, `Fix: ${fix}`]);
    // The fix for a lost packet is that command.
    if (violations.every(({ id }) => id !== "packet-lost")) lines.push(`Explain: ${command}`);
    if (failed.length > 1) lines.push(`Failed pairs: ${failed.length} of ${trial.pairs.length}`);
    return lines.join("\n");
  } catch (error) {
    if (error instanceof ProbeFailure) return `${error.message}\nFix: ${fixFor(error.message)}`;
    throw error;
  }
}
