import { makePracticeNodes, type PracticeNodes } from "../test/support/hosts/practiceNodes.ts";
import { workshop } from "../test/support/workshop.ts";

/** The benchmark's practice nodes, with the private key file for logging in to them as root. */
export type Nodes = PracticeNodes & { readonly keyFile: string };

/** Creates the given number of practice nodes in sequence. */
export async function makeNodes(count: number, image: "node" | "node13"): Promise<Nodes> {
  const shop = workshop("dockernet-bench");
  const names = Array.from({ length: count }, (_, i) => `node${i + 1}`);
  return {
    ...(await makePracticeNodes(shop, { names, image, readyTimeoutSec: 900 })),
    keyFile: shop.keyFile,
  };
}
