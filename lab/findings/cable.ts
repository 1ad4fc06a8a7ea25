import { bridgeFaults } from "../networks/bridge.ts";
import { parentedFaults } from "../networks/onParent.ts";
import type { Container } from "../observe/containers.ts";
import { type Finding, problem } from "../observe/finding.ts";
import { type Interface, isOnParent } from "../observe/interfaces.ts";
import { netnsExecOfProcess } from "../observe/netnsExec.ts";
import { type Cable, hasAddress, observe } from "../observe/observe.ts";
import type { EnvironmentHost } from "./context.ts";
import type { Expected } from "./expected.ts";
import { neighbourFaults, routeFaults } from "./routes.ts";

export async function cableFaults(
  host: EnvironmentHost,
  container: Container,
  expected: Pick<Expected, "interfaces" | "isPracticeNode"> | undefined,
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
  // An engine always has networks. Without a quorum of its store it does not say which.
  if (inside.length === 0 || networks.size === 0) return [];
  const enter = netnsExecOfProcess(pid).join(" ");
  // An interface on a network that the state does not list is reported with that network instead.
  const owned = (each: Interface) => Object.values(addresses).some((address) => hasAddress(each, address));
  const { interfaces, isPracticeNode = false } = expected ?? {};
  const wanted = isPracticeNode ? undefined : interfaces;
  const strange = inside.filter((each) => wanted && !wanted.includes(each.name) && !owned(each));
  const cabled = Object.entries(addresses).filter(
    ([network, address]) => address !== "" && !isOnParent(networks.get(network)?.driver),
  );
  return [
    ...strange.map((each) => {
      const what = `the container ${name} has an unexpected interface: ${each.name}, ${each.kind ?? "of no kind"}, ${each.state}`;
      return problem("interface-extra", what, `${enter} ip link delete ${each.name}`);
    }),
    ...inside
      .filter((each) => each.name === "lo" && each.state === "down")
      .map(() => problem("interface-down", `the loopback of ${name} is down`, `${enter} ip link set dev lo up`)),
    ...(cables.length === 0 && cabled.length > 0
      ? [problem("cable-missing", `no cable leads to the container ${name}: it has no eth0`)]
      : []),
    ...cables
      .filter(
        ({ own, network }) => !strange.includes(own) && network?.driver !== "overlay" && (network || !isPracticeNode),
      )
      .flatMap((cable) => endFaults(host, name, cable, enter, outside)),
    ...parentedFaults(host, container, inside, outside, networks),
    ...(await routeFaults(host, name, netnsExecOfProcess(pid), cables)),
    ...(await neighbourFaults(host, name, netnsExecOfProcess(pid))),
  ];
}

function endFaults(
  host: EnvironmentHost,
  container: string,
  { own, peer, network }: Cable,
  enter: string,
  outside: readonly Interface[],
): Finding[] {
  const end = `the other end of ${own.name} of ${container}`;
  if (own.state === "down") {
    const what = `${own.name} in the container ${container} is down, so nothing goes in or out by it`;
    return [problem("interface-down", what, `${enter} ip link set dev ${own.name} up`)];
  }
  if (!peer)
    return [problem("cable-missing", `${end} is not on ${host.name}, which has no interface number ${own.peer}`)];
  if (peer.state === "down") {
    const what = `${peer.name}, ${end}, is down: the cable is unplugged`;
    return [problem("interface-down", what, `ip link set dev ${peer.name} up`)];
  }
  if (!network) return [];
  const fix = `ip link set dev ${peer.name} master ${network.bridge}`;
  if (peer.master === undefined) {
    const what = `${peer.name}, ${end}, is not a port of any bridge, so nothing leaves the container by it`;
    return [problem("cable-unplugged", what, fix)];
  }
  if (peer.master !== network.bridge) {
    const what = `${peer.name}, ${end}, is a port of ${peer.master}, and the bridge of the network ${network.name} is ${network.bridge}`;
    return [problem("cable-elsewhere", what, fix)];
  }
  return bridgeFaults(network, outside);
}
