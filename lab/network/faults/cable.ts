import {
  chainedWithAnd,
  distinctFindings,
  type Finding,
  isInside,
  problem,
  type Shell,
  sh,
} from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import type { Interface } from "../../hosts/interfaces.ts";
import { netnsExecOfProcess } from "../../hosts/netnsExec.ts";
import type { Network } from "../../hosts/networks.ts";
import { hasAddress, observe, type VethLink } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { driverOf } from "../drivers/drivers.ts";
import { endFaults } from "../drivers/veth.ts";
import { interfaceDown } from "./interfaceDown.ts";
import { neighbourFaults, routeFaults } from "./routes.ts";

export interface ExpectedInterfaces {
  /**
   * The names of the interfaces that the container should have. Undefined if the container uses the
   * host's network, or if any interfaces are allowed.
   */
  readonly interfaces: readonly string[] | undefined;
  /**
   * True if the container is a practice node, whose own Docker engine creates additional
   * interfaces.
   */
  readonly isPracticeNode: boolean;
}

export async function cableFaults(
  host: ObservedHost,
  container: Container,
  expected: ExpectedInterfaces | undefined,
): Promise<Finding[]> {
  const { name, pid, addresses, details } = container;
  if (details.networkMode === "host") return [];
  const seen = observe(host.session);
  const [inside, cables, outside, networks] = await Promise.all([
    seen.inside(container),
    seen.cables(container),
    seen.interfaces(),
    seen.networks(),
  ]);
  const enter = netnsExecOfProcess(pid);
  // Do not report a container's interface as unexpected if Docker gave the interface an address. If
  // the Pulumi state does not list the interface's network, a separate finding reports that
  // network.
  const owned = (each: Interface) =>
    Object.values(addresses).some((address) => hasAddress(each, address));
  const { interfaces, isPracticeNode = false } = expected ?? {};
  const wanted = isPracticeNode ? undefined : interfaces;
  const strange = inside.filter((each) => wanted && !wanted.includes(each.name) && !owned(each));
  const wiring = Object.entries(addresses).map(async ([on, address]) => {
    const network = address === "" ? undefined : networks.get(on);
    if (!network) return [];
    return driverOf(network).wiring?.(host, { container, network, cables, inside, outside }) ?? [];
  });
  const unaddressed = isPracticeNode
    ? []
    : cables.filter(({ own, network }) => !network && !strange.includes(own));
  const misaddressed = addressFaults(container, cables, [...networks.values()]);
  return [
    ...strange.map((each) => {
      const what =
        `the container ${name} has an unexpected interface: ` +
        `${each.name}, ${each.kind ?? "unknown type"}, ${each.state}`;
      return problem("interface-extra", what, sh`${enter} ip link delete ${each.name}`);
    }),
    ...inside
      .filter((each) => each.name === "lo" && each.state === "down")
      .map(() => interfaceDown({ role: "container loopback", name: "lo", container })),
    ...distinctFindings((await Promise.all(wiring)).flat()),
    ...unaddressed.flatMap((cable) => endFaults(host, container, cable)),
    ...misaddressed,
    // Do not check the container's routes if one of its addresses is missing or wrong: the kernel
    // removes the default route along with the address, so the missing route is only a consequence.
    ...(misaddressed.length > 0 ? [] : await routeFaults(host, name, enter, cables)),
    ...(await neighbourFaults(host, name, enter)),
  ];
}

/**
 * Reports container interfaces that lack the address that the engine assigned, or have that address
 * with the wrong prefix length.
 */
function addressFaults(
  { name, pid, addresses }: Container,
  cables: readonly VethLink[],
  networks: readonly Network[],
): Finding[] {
  const ip = sh`${netnsExecOfProcess(pid)} ip`;
  return cables.flatMap(
    ({ own, peer, network = networks.find(({ bridge }) => bridge === peer?.master) }) => {
      const address = addresses[network?.name ?? ""] ?? "";
      const subnet = network?.subnets.find((each) => isInside(each, address));
      const wanted = `${address}/${subnet?.split("/")[1]}`;
      if (!network || subnet === undefined || own.addresses.includes(wanted)) return [];
      const dev = sh`dev ${own.name}`;
      const wrong = own.addresses.find((each) => each.startsWith(`${address}/`));
      const isOnlyExit = cables.length === 1 && network.driver === "bridge" && !network.internal;
      const fix: Shell[] = [];
      if (wrong) fix.push(sh`${ip} address del ${wrong} ${dev}`);
      fix.push(sh`${ip} address add ${wanted} ${dev}`);
      if (isOnlyExit && network.gateway)
        fix.push(sh`${ip} route replace default via ${network.gateway}`);
      const what =
        `${own.name} in ${name} has ${wrong ?? (own.addresses.join(", ") || "no address")}, ` +
        `and the network ${network.name} gives it ${wanted}`;
      return problem(wrong ? "address-prefix" : "address-missing", what, chainedWithAnd(fix));
    },
  );
}
