import type { Network } from "../../hosts/networks.ts";
import { bridge } from "./bridge.ts";
import { addressRows, containerRows, type Driver } from "./driver.ts";
import { host } from "./host.ts";
import { ipvlan } from "./ipvlan.ts";
import { macvlan } from "./macvlan.ts";
import { none } from "./none.ts";
import { overlay } from "./overlay.ts";

const DRIVERS: Readonly<Record<string, Driver>> = {
  bridge,
  host,
  ipvlan,
  macvlan,
  null: none,
  overlay,
};

/**
 * Returns the `Driver` that checks and describes a network, chosen by the network's driver name.
 */
export const driverOf = ({ driver }: Pick<Network, "driver">): Driver =>
  DRIVERS[driver] ?? unknown(driver);

/**
 * Returns a fallback for an unknown driver, such as a plug-in. The fallback shows the engine's
 * records and reports no problems.
 */
const unknown = (driver: string): Driver => ({
  what: `a network of the driver ${driver}`,
  look: async ({ session }, network) => [
    ...addressRows(network),
    ...containerRows(await session.containers(), network),
  ],
});
