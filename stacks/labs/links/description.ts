import * as z from "zod";
import { network, networkProblems, withNetwork } from "../../values/fields.ts";
import { BRIDGE_LAB_NEEDS, describeSingleHostLab } from "../describe.ts";

export const links = describeSingleHostLab({
  row: 5,
  settings: z.strictObject(network),
  resolve: (own, share) => withNetwork(own, share.subnet),
  reserves: ({ subnet }) => ({ subnets: { subnet } }),
  problems: networkProblems,
  needs: {
    ...BRIDGE_LAB_NEEDS,
    images: ["box"],
    before: { major: 30, because: "links on the default bridge were removed in 30.0" },
    spoiledBy: ["bridge", "icc"],
  },
  objects: { container: ["test7", "test8", "peer7", "peer8"], network: ["links-net"] },
  presets: { practice: {}, basics: {} },
});
