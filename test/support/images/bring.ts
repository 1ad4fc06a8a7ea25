import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import { run } from "../../../components/internal/util/run.ts";
import type { ServiceName } from "../../../stacks/environment/images.ts";
import { sourceHere } from "../package/examples.ts";
import { inlineStack } from "../stacks/inlineStack.ts";
import { scratchFolder } from "../workshop.ts";

/** The ids of the images that the runner has brought before it started this process. */
const broughtIds = (): Partial<Record<ServiceName, string>> =>
  JSON.parse(process.env.TEST_IMAGES ?? "{}");

/**
 * Builds or pulls images on this machine's engine, and returns their ids. They stay, as those of
 * any lab.
 */
export async function bringImages(services: readonly ServiceName[]): Promise<string[]> {
  const ids = services.flatMap((service) => broughtIds()[service] ?? []);
  if (ids.length === services.length && (await engineHas(ids))) return ids;
  const sources = await Promise.all(
    services.map(async (service) => [service, await sourceHere(service)] as const),
  );
  const stack = await inlineStack("images", "images", scratchFolder());
  await stack.up({
    program: async () => ({
      ids: sources.map(([service, source]) => new ServiceImage(service, { source }).imageId),
    }),
  });
  return (await stack.outputs()).ids?.value;
}

/** Brings images, so that {@link bringImages} needs no update in the processes that follow. */
export async function bringImagesForRun(services: readonly ServiceName[]): Promise<void> {
  const ids = await bringImages(services);
  const pairs = services.map((service, index) => [service, ids[index]]);
  process.env.TEST_IMAGES = JSON.stringify(Object.fromEntries(pairs));
}

async function engineHas(ids: readonly string[]): Promise<boolean> {
  const present = await run("docker", ["image", "ls", "--quiet", "--no-trunc"]);
  return ids.every((id) => present.includes(id));
}
