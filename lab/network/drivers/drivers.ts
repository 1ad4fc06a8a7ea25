import type { Network } from "../../hosts/networks.ts";
import { observe } from "../../hosts/observe.ts";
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

/** What `lab` knows of a network's driver. */
export const driverOf = ({ driver }: Pick<Network, "driver">): Driver =>
  DRIVERS[driver] ?? unknown(driver);

/** For a plug-in, only the engine's records are known, so no faults are reported. */
const unknown = (driver: string): Driver => ({
  what: `a network of the driver ${driver}`,
  look: async ({ session }, network) => [
    ...addressRows(network),
    ...containerRows(await observe(session).containers(), network),
  ],
});
