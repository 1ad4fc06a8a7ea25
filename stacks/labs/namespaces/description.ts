import * as z from "zod";
import { withoutPrefix } from "../../../components/lib/cidr.ts";
import { cable, LOCAL, text } from "../../settings/fields.ts";
import { describeLab } from "../describe.ts";

/** The tutorial's addresses of the two ends of the veth pair. */
const CABLE: readonly [string, string] = ["192.168.1.1/24", "192.168.1.2/24"];

export const namespaces = describeLab({
  row: 3,
  settings: z.strictObject({
    addresses: cable.default(CABLE).describe("Addresses of the two ends of the veth pair, in the same subnet"),
    host: text("local or the name of a host")
      .default(LOCAL)
      .describe("`local`, or the name of a host or practice node"),
  }),
  resolve: (own) => own,
  uses: ({ addresses }) => ({ addresses: addresses.map(withoutPrefix) }),
  hosts: ({ host }) => (host === LOCAL ? undefined : [host]),
  objects: { namespace: ["test1", "test2"] },
  needs: { modules: ["veth"], images: [], engine: false, root: "to make network namespaces" },
  presets: { practice: { host: "docker-node1" }, basics: {} },
});
