import * as z from "zod";
import { hostAddress, parseCidr, subBlock } from "../../../components/internal/index.ts";
import { subnetSchema } from "../../values/fields.ts";
import { describeSingleHostLab } from "../describe.ts";

/**
 * The macvlan network's parent interface: the host-side end of the veth pair to the simulated LAN.
 * The environment `practice` uses this exact interface name; other environments derive a name from
 * it.
 */
export const MACVLAN_PARENT_INTERFACE = "veth-lan";

export const macvlan = describeSingleHostLab({
  row: 10,
  settings: z.strictObject({
    subnet: subnetSchema(8, 28)
      .optional()
      .describe("Subnet of the LAN; containers get addresses from the upper half of the subnet"),
  }),
  resolve: (own, share) => {
    const subnet = own.subnet ?? share.subnet;
    const ipRange = subBlock(subnet, parseCidr(subnet).subnetMask + 1, 1);
    return {
      subnet,
      ipRange,
      addresses: {
        host: hostAddress(subnet, 1),
        machine: hostAddress(subnet, 2),
        mac1: hostAddress(ipRange, 1),
        mac2: hostAddress(ipRange, 2),
      },
    };
  },
  reserves: ({ subnet }) => ({ subnets: { subnet } }),
  needs: {
    modules: ["veth", "macvlan"],
    images: ["box"],
    engine: true,
    spoiledBy: ["userns-remap"],
  },
  objects: {
    container: ["lan", "mac1", "mac2"],
    network: ["macvlan-net"],
    interface: [MACVLAN_PARENT_INTERFACE],
  },
  presets: {},
});
