import {
  driverWithArticle,
  type Finding,
  type PARENT_DRIVERS,
  problem,
  sh,
} from "../../../components/internal/index.ts";
import { formatInterface, type Interface } from "../../hosts/interfaces.ts";
import { netnsExecOfProcess } from "../../hosts/netnsExec.ts";
import type { Network } from "../../hosts/networks.ts";
import { observe } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { interfaceDown } from "../faults/interfaceDown.ts";
import { type AttachedContainer, addressRows, containerRows, type Driver } from "./driver.ts";

interface DriverDetails {
  /**
   * The macvlan or ipvlan mode that Docker uses if the network sets none (docs.docker.com, network
   * drivers).
   */
  readonly mode: string;
  /** A phrase that describes the source MAC address of the containers' outgoing frames. */
  readonly mac: string;
}

/**
 * Builds the `Driver` for macvlan or ipvlan, whose containers join the LAN of a host interface,
 * called the parent.
 */
export const onParent = (
  driver: (typeof PARENT_DRIVERS)[number],
  { mode, mac }: DriverDetails,
): Driver => ({
  what: `${driverWithArticle(driver)} network, whose containers are on the LAN of its parent,`,
  findings: async (host, network) =>
    parentFaults(host, network, await observe(host.session).interfaces()),
  wiring: (host, wired) => [
    ...interfaceFaults(wired),
    ...parentFaults(host, wired.network, wired.outside),
  ],
  async look({ session }, network) {
    const { containers, interfaces } = observe(session);
    const { parent = "" } = network.options;
    const found = (await interfaces()).find((each) => each.name === parent);
    return [
      ...addressRows(network),
      [
        "parent",
        found
          ? `${formatInterface(found)}; it cannot reach its own ${driver} interfaces`
          : `${parent} is not visible`,
      ],
      ["mode", modeOf(network) ?? mode],
      ...containerRows(await containers(), network),
      [
        "rules",
        `none: frames leave by the parent with ${mac}, without NAT and without the host's firewall`,
      ],
    ];
  },
});

const modeOf = ({ driver, options }: Network): string | undefined => options[`${driver}_mode`];

function interfaceFaults({ container, network, inside }: AttachedContainer): Finding[] {
  const { name, pid } = container;
  const { driver, subnets, name: on } = network;
  const address = container.addresses[on];
  const withPrefix = `${address}/${subnets[0]?.split("/")[1]}`;
  const own = inside.find(
    ({ kind, addresses }) => kind === driver && addresses.includes(withPrefix),
  );
  if (!own) {
    const what =
      `the container ${name} has no ${driver} interface ` +
      `with its address ${address} on the network ${on}`;
    return [problem("interface-missing", what, sh`docker restart ${name}`)];
  }
  if (own.state === "down")
    return [interfaceDown({ role: "container end", name: own.name, container })];
  const actualMode = own.link.mode;
  const mode = modeOf(network);
  if (actualMode === undefined || mode === undefined || actualMode === mode) return [];
  const what =
    `${own.name} in the container ${name} is in ${driver} mode ${actualMode}, ` +
    `but the network ${on} has mode ${mode}`;
  const fix = sh`${netnsExecOfProcess(pid)} ip link set dev ${own.name} type ${driver} mode ${mode}`;
  return [problem(`${driver}-mode`, what, fix)];
}

function parentFaults(
  { name: host }: Pick<ObservedHost, "name">,
  network: Network,
  outside: readonly Interface[],
): Finding[] {
  const { driver, name, options } = network;
  const { parent = "" } = options;
  const found = outside.find((each) => each.name === parent);
  const whose = `${parent}, the parent of the ${driver} network ${name},`;
  if (!found) return [problem("parent-missing", `${whose} is not on ${host}`)];
  const { state } = found;
  const faults: Finding[] = [];
  if (state !== "up")
    faults.push(interfaceDown({ role: "parent", name: parent, network: name, driver, state }));
  for (const each of outside) {
    if (each.parent !== found.index) continue;
    const what =
      `${host} has ${driverWithArticle(driver)} interface ${each.name} of its own on ${parent}, ` +
      `so it may reach containers of the network ${name}: created by hand`;
    faults.push(problem("interface-extra", what, sh`ip link delete ${each.name}`));
  }
  return faults;
}
