import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { isLab } from "../../../internal/pulumi/commandLines.ts";
import { commandOptions } from "../../../internal/pulumi/commandProvider.ts";
import { construct } from "../../../internal/pulumi/construct.ts";
import { secretIf } from "../../../internal/pulumi/gated.ts";
import { logWarning } from "../../../internal/pulumi/log.ts";
import { connection, possibleUrns, refusal, valueIfKnown } from "../../../internal/pulumi/sdk.ts";
import { awaitSharedLogin } from "../../../internal/shell/sharedLogin.ts";
import { lastRunOfChild } from "../../../internal/state/fromSdk.ts";
import { abridged } from "../../../internal/util/lists.ts";
import { lastProbeOf } from "../../../reachability/probeStep.ts";
import { hostSuffix } from "../../plan/resourceNames.ts";
import type { PlannedService, PlannedSite } from "../../plan/types.ts";
import { refuseDrain } from "../../release/drain.ts";
import type { Forecast, Renewal, StayingNetwork } from "../../release/forecast.ts";
import { onSite } from "../../review/review.ts";
import { fixFor, obstacleIn } from "../obstacles.ts";
import {
  announceProbeStep,
  keepProbeStep,
  probeImageOf,
  runProbeStep,
  temporaryName,
} from "../scripts.ts";
import { engineOn, type Surroundings } from "../surroundings.ts";
import { cleanUpScript, type StartTrial, startErrorIn, startScript } from "./script.ts";

// A replacement deletes the old container first. So before an update replaces a running container,
// a trial proves that the container's host can start a container at all.

export interface StartProof extends Surroundings {
  readonly forecast: Forecast;
  /** The project's first resource, which a destroy deletes after the trials' steps. */
  readonly record: pulumi.Resource;
}

interface TrialResult {
  readonly failure?: string;
  /** True if Pulumi has left the trial out, because of `--target` or in a refresh. */
  readonly isSkipped?: boolean;
}

/**
 * Throws if a host cannot start the successors of its running containers. Resolves to false if
 * Pulumi has skipped a trial.
 */
export async function proveStarts(proof: StartProof): Promise<boolean> {
  if (!connection()) return true;
  const results = await Promise.all(proof.connected.plan.sites.map((site) => tryOn(proof, site)));
  const failures = results.flatMap(({ failure }) => failure ?? []);
  if (failures.length > 0) throw refusal(failures.join("\n"), proof.context.component);
  return !results.some(({ isSkipped }) => isSkipped);
}

const areRunning = (renewals: readonly Renewal[]): Renewal[] =>
  renewals.filter(({ isRunning }) => isRunning);

const isOnNetwork = (
  renewals: readonly Pick<Renewal, "networks">[],
  { name }: Pick<StayingNetwork, "name">,
): boolean => renewals.some(({ networks }) => networks.includes(name));

async function tryOn(proof: StartProof, site: PlannedSite): Promise<TrialResult> {
  const { context, forecast } = proof;
  const { component } = context;
  const infix = `-start-trial${hostSuffix(site.host)}`;
  const step = `${context.name}${infix}`;
  const last = await lastProbeOf(component, infix);
  await refuseDrain(proof, forecast, site);

  const candidates = areRunning(await forecast.possibleRenewalsOn(site));
  const services = candidates.map(({ service }) => service);
  const networks = forecast.stayingNetworksOf(site, services);
  // The trial would time out on a full overlay, whose address only the replacement frees.
  const untried = networks.filter((each) => each.isFullOverlay && isOnNetwork(candidates, each));
  const tried = networks.filter((each) => !untried.includes(each));
  const trial = await trialFor(proof, site, services, tried);
  await declareCleanUp(proof, site, `${infix}-cleanup`, trial);
  if (!trial) {
    keepProbeStep(component, step, last);
    return {};
  }
  if (pulumi.runtime.isDryRun()) {
    announceProbeStep(component, step, [trial.engine]);
    return {};
  }
  // The forecast waits for the host's pulls and builds.
  await awaitSharedLogin(trial.engine.shell, forecast.renewalsOn(site));
  const script = { engines: [trial.engine], subject: "start", lines: startScript(trial), last };
  const printed = await runProbeStep(component, step, script);
  if (printed === undefined) return { isSkipped: true };
  const [fullOverlay] = untried.map(({ name }) => `no available address on the overlay ${name}`);
  const error = startErrorIn(printed) ?? fullOverlay;
  if (error === undefined) return {};

  const replaced = areRunning(await forecast.renewalsOn(site));
  if (replaced.length === 0) return {};
  const { isFatal, message } = verdictOn(error, replaced, tried);
  const report = onSite(site, message);
  if (isFatal) return { failure: report };
  await logWarning(report, component);
  return {};
}

async function trialFor(
  proof: StartProof,
  site: PlannedSite,
  services: readonly PlannedService[],
  networks: readonly StayingNetwork[],
): Promise<StartTrial | undefined> {
  const engine = await engineOn(proof, site.host);
  if (!engine || services.length === 0) return undefined;
  const containerName = temporaryName([
    proof.connected.plan.project.model.name,
    site.host,
    "start",
  ]);
  return {
    engine,
    containerName,
    image: await probeImageOf(proof.context, containerName),
    networks,
    usesDefaultLogs: services.some(({ declared }) => !declared.logging?.driver),
  };
}

/** Judges a failed trial. An error that the successors may not have is only a warning. */
export function verdictOn(
  error: string,
  replaced: readonly Pick<Renewal, "name" | "networks">[],
  tried: readonly Pick<StayingNetwork, "id" | "name">[],
): { readonly isFatal: boolean; readonly message: string } {
  const names = abridged(replaced.map(({ name }) => name));
  const obstacle = obstacleIn(error);
  // The engine's error has the id of the full bridge.
  const fullBridges = tried.filter(({ id }) => error.includes(id));
  const freesAddress =
    obstacle === "no address" && fullBridges.every((each) => isOnNetwork(replaced, each));
  if (obstacle !== "probe image" && !freesAddress) {
    const fact = `the engine cannot start a container, so the update stops before it replaces ${names}`;
    return { isFatal: true, message: `${fact}\nCause: ${error}\nFix: ${fixFor(error)}` };
  }
  const doubt = `replacing ${names} without proof that the engine can start a container: ${error}`;
  // A lab has no setting for the trial's image.
  const hasFix = obstacle === "no address" || !isLab();
  return { isFatal: false, message: hasFix ? `${doubt}\nFix: ${fixFor(error)}` : doubt };
}

/**
 * Declares the step whose deletion removes what a killed trial has left. The step precedes the
 * first trial, because Pulumi does not record a trial that is killed.
 */
async function declareCleanUp(
  { context, connected, record }: StartProof,
  site: PlannedSite,
  suffix: string,
  trial: StartTrial | undefined,
): Promise<void> {
  const { component, name } = context;
  const last = await lastRunOfChild(await possibleUrns(component), suffix);
  if (!trial && !last) return;
  const { options, ssh } = connected.connectionTo(site.host);
  const dependsOn = [record, options.provider ?? []].flat();
  // Each workstation has another login, so only a trial changes the step. A host that is gone has
  // nothing to remove.
  const ignoreChanges = trial || ssh?.gone ? [] : ["delete", "stdin"];
  const stdin = trial && secretIf(trial.engine.shell.isSecret, cleanUpScript(trial));
  const inputs = trial && { delete: "sh -s", stdin };
  const stepOptions = { ...commandOptions(component), parent: component, dependsOn, ignoreChanges };
  const step = construct(local.Command, `${name}${suffix}`, inputs ?? {}, stepOptions);
  if (trial) await valueIfKnown(step.urn);
}
