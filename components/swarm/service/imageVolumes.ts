import { askHost } from "../../host/access/ask.ts";
import { type Host, isGone } from "../../host/machines/host.ts";
import {
  awaitDependencies,
  connection,
  perRun,
  refusal,
  valueIfKnown,
} from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { Config } from "../../internal/util/inspected.ts";
import { reportsAbsence } from "../../internal/util/inspectObjects.ts";
import { cached } from "../../internal/util/objects.ts";
import { quote } from "../../internal/util/quote.ts";
import { anonymousPathsIn, anonymousVolumeProblem, mayLoseVolumes, mountsOf } from "./mounts.ts";
import { reportSilence } from "./silence.ts";
import type { Service } from "./types.ts";

// An image's VOLUME gives each task an anonymous volume, and only a node with the image can tell.

type Paths = readonly string[] | undefined;
/** An Error means that a node was silent, and that no other node has the image. */
export type Answer = Paths | Error;

export const isFound = (answer: Answer): answer is readonly string[] => Array.isArray(answer);

/**
 * Throws if the service mounts nothing at a VOLUME of its image. `formerImage` stands in for an
 * image that no node has pulled yet, because the update would delete the former tasks' volumes.
 */
export async function refuseImageVolumes(service: Service, formerImage?: string): Promise<void> {
  const { component, name, args } = service;
  if (!connection() || mayLoseVolumes(args)) return;
  const mounting = await valueIfKnown({ volume: args.volume, mounts: args.mounts });
  if (!mounting) return;
  const ofImage =
    (await volumesOfImage(service, await valueIfKnown(args.image))) ??
    (await volumesOfImage(service, formerImage));
  const problem = anonymousVolumeProblem(anonymousPathsIn(mountsOf(mounting), ofImage));
  if (problem)
    throw refusal(
      forTerminal(`swarm service ${name}: its image has a VOLUME, so ${problem}`),
      component,
    );
}

/**
 * Throws before a service's tasks are replaced, if their image may have a VOLUME of which only a
 * silent node knows. `answer` is what the ledger has got, because a node that answers later would
 * let the update pass unjudged.
 */
export async function refuseUnseenVolumes(
  service: Service,
  formerImage: string,
  answer: Answer,
): Promise<void> {
  if (!(answer instanceof Error)) return;
  const problem =
    `cannot tell whether ${formerImage} has a VOLUME, whose data new tasks would lose: ` +
    `${answer.message}\nTry again when the node answers, or accept the loss with \`removeVolumes: true\`.`;
  await reportSilence(service, forTerminal(problem));
}

/** Returns undefined if no node that answers has the image. */
async function volumesOfImage(service: Service, image: string | undefined): Promise<Paths> {
  const answer = await answerAbout(service, image);
  return isFound(answer) ? answer : undefined;
}

/** By swarm and image, because many services share an image. */
const answers = perRun(() => new Map<string, Promise<Answer>>());

export async function answerAbout(service: Service, image: string | undefined): Promise<Answer> {
  const clusterId = await valueIfKnown(service.args.clusterId);
  if (image === undefined || clusterId === undefined) return undefined;
  // A dependency may start the hosts, or bring the image.
  await awaitDependencies(service.component, service.opts);
  const key = `${clusterId} ${image}`;
  const answer = await cached(answers(), key, () => askNodes(service, image));
  if (!isFound(answer)) answers().delete(key);
  return answer;
}

async function askNodes({ args, declared }: Service, image: string): Promise<Answer> {
  const onManager = await askNode(args.manager, image);
  if (isFound(onManager)) return onManager;
  const onNodes = await Promise.all(declared.map(({ host }) => askNode(host, image)));
  const silence = [onManager, ...onNodes].find((answer) => answer instanceof Error);
  return onNodes.find(isFound) ?? silence;
}

async function askNode(host: Host, image: string): Promise<Answer> {
  if (isGone(host)) return undefined;
  const script = `docker image inspect --format '{{json .Config}}' -- ${quote(image)}`;
  const printed = await askHost(host, script);
  if (printed instanceof Error)
    return reportsAbsence("image", printed.message) ? undefined : printed;
  if (printed === undefined) return undefined;
  const config: Config | null = JSON.parse(printed);
  return Object.keys(config?.Volumes ?? {});
}
