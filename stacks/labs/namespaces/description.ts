import * as z from "zod";
import { withoutPrefix } from "../../../components/internal/index.ts";
import { vethAddressesSchema } from "../../values/fields.ts";
import { describeSingleHostLab } from "../describe.ts";

/** The addresses that the tutorial gives to the two ends of the veth pair. */
const CABLE: readonly [string, string] = ["192.168.1.1/24", "192.168.1.2/24"];

export const namespaces = describeSingleHostLab({
  row: 3,
  settings: z.strictObject({
    addresses: vethAddressesSchema
      .default(CABLE)
      .describe("Addresses of the two ends of the veth pair, in the same subnet"),
  }),
  resolve: (own) => own,
  uses: ({ addresses }) => ({ addresses: addresses.map(withoutPrefix) }),
  objects: { namespace: ["test1", "test2"] },
  needs: { modules: ["veth"], images: [], engine: false, root: "to make network namespaces" },
  presets: { practice: { host: "docker-node1" }, basics: {} },
});
