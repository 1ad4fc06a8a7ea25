import * as z from "zod";
import { expected } from "../../../components/internal/index.ts";
import { network, networkProblems, port, withNetwork } from "../../values/fields.ts";
import { BRIDGE_LAB_NEEDS, describeSingleHostLab } from "../describe.ts";

export const ports = describeSingleHostLab({
  row: 6,
  settings: z.strictObject({
    ...network,
    port: port.describe("Published port"),
    unpublished: z
      .boolean(expected("true or false"))
      .default(true)
      .describe("Whether the lab also runs the tutorial's second nginx, without a published port"),
  }),
  resolve: (own, share) => ({
    ...withNetwork(own, share.subnet),
    port: own.port ?? share.port,
    unpublished: own.unpublished,
  }),
  reserves: ({ subnet, port }) => ({ subnets: { subnet }, ports: { port } }),
  problems: networkProblems,
  needs: { ...BRIDGE_LAB_NEEDS, images: ["nginx"] },
  objects: { container: ["web", "web-unpublished"], network: ["ports-net"] },
  presets: { practice: { port: 80 }, basics: {} },
});
