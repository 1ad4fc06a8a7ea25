import { askHost } from "../../host/access/ask.ts";
import { guardsData } from "../../host/data/guard.ts";
import { type Host, isGone } from "../../host/machines/host.ts";
import { awaitDependencies, perRun, refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { Config } from "../../internal/util/inspected.ts";
import { cached } from "../../internal/util/objects.ts";
import { quote } from "../../internal/util/quote.ts";
import { anonymousPathsIn, anonymousVolumeProblem, mayLoseVolumes, mountsOf } from "./mounts.ts";
import type { Service } from "./types.ts";

// An image's VOLUME gives each task an anonymous volume, and only a node with the image can tell.

type Paths = readonly string[] | undefined;

/**
 * Throws if the service mounts nothing at a VOLUME of its image. `formerImage` stands in for an
 * image that no node has pulled yet, because the update would delete the former tasks' volumes.
 */
export async function refuseImageVolumes(service: Service, formerImage?: string): Promise<void> {
  const { component, name, args } = service;
  if (!guardsData() || mayLoseVolumes(args)) return;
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

/** By swarm and image, because many services share an image. */
const answers = perRun(() => new Map<string, Promise<Paths>>());

/** Returns undefined if no node that answers has the image. */
export async function volumesOfImage(service: Service, image: string | undefined): Promise<Paths> {
  const clusterId = await valueIfKnown(service.args.clusterId);
  if (image === undefined || clusterId === undefined) return undefined;
  // A dependency may start the hosts, or bring the image.
  await awaitDependencies(service.component, service.opts);
  const key = `${clusterId} ${image}`;
  const paths = await cached(answers(), key, () => askNodes(service, image));
  if (!paths) answers().delete(key);
  return paths;
}

async function askNodes({ args, declared }: Service, image: string): Promise<Paths> {
  const onManager = await askNode(args.manager, image);
  if (onManager) return onManager;
  const onNodes = await Promise.all(declared.map(({ host }) => askNode(host, image)));
  return onNodes.find(Boolean);
}

/** A silent node must not stop the update of every service. The next run asks again. */
async function askNode(host: Host, image: string): Promise<Paths> {
  if (isGone(host)) return undefined;
  const script = `docker image inspect --format '{{json .Config}}' -- ${quote(image)}`;
  const printed = await askHost(host, script);
  if (typeof printed !== "string") return undefined;
  const config: Config | null = JSON.parse(printed);
  return Object.keys(config?.Volumes ?? {});
}
