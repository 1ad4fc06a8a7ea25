import * as pulumi from "@pulumi/pulumi";
import { engineOf } from "../../../host/engine/engine.ts";
import { providerEnvironment } from "../../../host/engine/engineShell.ts";
import type { ServiceImageArgs } from "../../../image/ServiceImage.ts";
import { findLogin } from "../../../image/service/dockerLogin.js";
import { askRegistry, type RegistryAnswer } from "../../../image/service/registry.ts";
import { logInfo, logWarning } from "../../../internal/pulumi/log.ts";
import { reportUnknown } from "../../../internal/pulumi/probing.ts";
import { connection } from "../../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../../internal/util/controlCharacters.ts";
import { causeOf } from "../../../internal/util/userError.ts";
import type { ConnectedPlan } from "../../connect/types.ts";
import type { History } from "../../plan/history.ts";
import { hostSuffix } from "../../plan/resourceNames.ts";
import { ComposeError } from "../../read/command.ts";
import { throwIfComposeProblems } from "../../read/readProject.ts";
import { hasMark } from "../../read/variables/marks.ts";
import { decideImage, type ImageDecision, type ImageFacts, presumeImage } from "./decide.ts";
import { type ImageSources, imageSourcesOf } from "./sources.ts";

/** sshd allows ten sessions on a connection. */
const PARALLEL_QUESTIONS = 8;

export interface ChosenImage extends ServiceImageArgs {
  /** The part of the image's Pulumi resource name that is unique among the project's images. */
  readonly name: string;
}

/** An image on the engine that pulls or builds the image. */
interface WantedImage extends ImageSources {
  readonly host: string | undefined;
  readonly provider: pulumi.ProviderResource | undefined;
  readonly services: string[];
}

/**
 * Chooses the image of each service, keyed by service name, and logs which services get a new image.
 * Only reads. Throws a ComposeError if the update must not go ahead.
 */
export async function chooseImages(
  component: pulumi.Resource,
  connected: ConnectedPlan,
  history: History,
): Promise<Map<string, ChosenImage>> {
  const env = await providerEnvironment(component);
  const pullsAlways = isPullSwitchOn(env);
  const chosen = new Map<string, ChosenImage>();
  const problems: string[] = [];

  const choose = async (wanted: WantedImage): Promise<void> => {
    const { action, note, warning, problem } = await decide(component, wanted, {
      history,
      env,
      pullsAlways,
    });
    const subject = wanted.services.map((service) => `services.${service}`).join(", ");
    if (note) await logInfo(forTerminal(`${subject}: ${note}`), component);
    if (warning) await logWarning(forTerminal(`${subject}: ${warning}`), component);
    if (problem) problems.push(`${subject}: ${problem}`);
    for (const service of wanted.services) chosen.set(service, imageFor(action, wanted));
  };
  const queue = wantedImages(connected).values();
  const work = async (): Promise<void> => {
    for (const wanted of queue) await choose(wanted);
  };
  await Promise.all(Array.from({ length: PARALLEL_QUESTIONS }, work));
  throwIfComposeProblems(problems.sort());
  return chosen;
}

function isPullSwitchOn({ DOCKERNET_PULL: value }: NodeJS.ProcessEnv): boolean {
  if (!value || value === "always") return value === "always";
  throw new ComposeError(`DOCKERNET_PULL: expected always, got ${JSON.stringify(value)}`);
}

function wantedImages({ plan, connectionTo }: ConnectedPlan): WantedImage[] {
  const images = new Map<string, WantedImage>();
  for (const { name, declared, site } of plan.services) {
    // A preview does not know this image yet.
    if (hasMark(declared.image)) continue;
    const sources = imageSourcesOf(plan.project.model, name, declared);
    const { copiesImages, options } = connectionTo(site.host);
    const host = copiesImages ? undefined : site.host;
    const provider = copiesImages ? undefined : options.provider;
    const key = JSON.stringify([sources.pulled?.name, sources.built?.name, host]);
    const image = images.get(key) ?? { ...sources, host, provider, services: [] };
    image.services.push(name);
    images.set(key, image);
  }
  return [...images.values()];
}

function imageFor(action: ImageDecision["action"], { pulled, built }: ImageSources): ChosenImage {
  if (pulled && action !== "build")
    return { name: pulled.name, source: { reference: pulled.reference }, pullAction: action };
  if (!built) throw new Error("Compose has accepted a service with neither image nor build");
  return { ...built, showsFailedBuild: true };
}

interface Circumstances {
  readonly history: History;
  readonly env: NodeJS.ProcessEnv;
  readonly pullsAlways: boolean;
}

async function decide(
  component: pulumi.Resource,
  { pulled, built, host, provider }: WantedImage,
  { history, env, pullsAlways }: Circumstances,
): Promise<ImageDecision> {
  if (!pulled) return { action: "build" };
  const { reference } = pulled;
  const recordedId = (name: string) => history.images.get(`${name}${hostSuffix(host)}`);
  const pulledId = recordedId(pulled.name);
  const isBuilt = built && recordedId(built.name) && !pulledId;
  const known = {
    reference,
    policy: pullsAlways && pulled.policy === "missing" ? "always" : pulled.policy,
    hasLogin: connection() !== undefined && mayHaveLogin(reference, env),
    pulledId,
    build: built && (isBuilt ? "done" : "possible"),
  } satisfies Partial<ImageFacts>;
  const engine = await engineOf(component, provider);
  if (!engine) return presumeImage(known);

  let answer: Promise<RegistryAnswer> | undefined;
  try {
    return await decideImage({
      ...known,
      inspect: (image) => engine.imageIdentity(image),
      askRegistry() {
        answer ??= askRegistry(engine, reference);
        return answer;
      },
    });
  } catch (error) {
    const reason = forTerminal(`cannot check the image ${reference}: ${causeOf(error)}`);
    if (!pulumi.runtime.isDryRun()) throw new ComposeError(reason);
    // The update may start the engine's host first.
    await reportUnknown(reason, component);
    return presumeImage(known);
  }
}

/** True also for a configuration that cannot be read, so that a failed pull names that cause. */
function mayHaveLogin(reference: string, env: NodeJS.ProcessEnv): boolean {
  try {
    return findLogin(reference, env) !== undefined;
  } catch {
    return true;
  }
}
