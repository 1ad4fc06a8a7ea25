import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import type { ServiceName } from "../../../stacks/environment/images.ts";
import { sourceHere } from "../package/examples.ts";
import { inlineStack } from "../stacks/inlineStack.ts";
import { scratchFolder } from "../workshop.ts";

/**
 * Builds or pulls images on this machine's engine, and returns their ids. They stay, as those of
 * any lab.
 */
export async function bringImages(services: readonly ServiceName[]): Promise<string[]> {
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
