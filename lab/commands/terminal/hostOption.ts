import { Option } from "commander";
import { type Inventory, localInventory, remoteInventory } from "../../network/inventory.ts";

export interface HostOption {
  readonly host?: readonly string[];
}

export const hostOption = (): Option =>
  new Option(
    "--host <destination>",
    "look at this host over SSH, such as admin@node1; repeat for each host of an overlay. " +
      "DOCKER_HOST=ssh://… counts as one --host",
  ).argParser((value, earlier: readonly string[] = []) => [...earlier, value]);

/** Returns the hosts of `--host` and DOCKER_HOST, or else this machine. */
export async function chosenInventory({ host = [] }: HostOption): Promise<Inventory> {
  const { DOCKER_HOST = "" } = process.env;
  const all = DOCKER_HOST.startsWith("ssh://") ? [...host, DOCKER_HOST] : host;
  return all.length > 0 ? remoteInventory(all) : localInventory();
}
