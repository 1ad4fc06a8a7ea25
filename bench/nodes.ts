import { makePracticeNodes, type PracticeNodes } from "../test/support/hosts/practiceNodes.ts";
import { workshop } from "../test/support/workshop.ts";

/** Practice nodes, and the key that root of each accepts. */
export type Nodes = PracticeNodes & { readonly keyFile: string };

/** Creates practice nodes, one after the other. */
export async function makeNodes(count: number, image: "node" | "node13"): Promise<Nodes> {
  const shop = workshop("dockernet-bench");
  const names = Array.from({ length: count }, (_, i) => `node${i + 1}`);
  return {
    ...(await makePracticeNodes(shop, { names, image, readyTimeoutSec: 900 })),
    keyFile: shop.keyFile,
  };
}
