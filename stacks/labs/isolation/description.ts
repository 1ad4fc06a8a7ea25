import * as z from "zod";
import { port } from "../../values/fields.ts";
import { BRIDGE_LAB_NEEDS, describeSingleHostLab } from "../describe.ts";

export const isolation = describeSingleHostLab({
  row: 7,
  settings: z.strictObject({ port: port.describe("Host port that `test11` listens on") }),
  resolve: (own, share) => ({ port: own.port ?? share.port }),
  reserves: ({ port }) => ({ ports: { port } }),
  needs: { ...BRIDGE_LAB_NEEDS, images: ["box"], spoiledBy: ["bridge", "userns-remap"] },
  objects: { container: ["test10", "test11"] },
  presets: { practice: {}, basics: {} },
});
