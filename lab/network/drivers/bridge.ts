import {
  type Advice,
  type Finding,
  hostAddress,
  problem,
  sh,
} from "../../../components/internal/index.ts";
import { SERVICE_LABEL } from "../../hosts/containers.ts";
import { engineRestartAdvice, engineSettingsOf } from "../../hosts/engineSettings.ts";
import { incompatibleSettingsOn } from "../../hosts/engineVerdicts.ts";
import {
  type EngineRulePurpose,
  isolationRulesOfBridge,
  masqueradeRuleOf,
  missingRulesOfNetworks,
} from "../../hosts/firewall/needed.ts";
import { formatInterfaceState, type Interface } from "../../hosts/interfaces.ts";
import type { Network } from "../../hosts/networks.ts";
import { hasAddress, observe, type VethLink } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { interfaceDown } from "../faults/interfaceDown.ts";
import { type AttachedContainer, addressRows, type Driver } from "./driver.ts";
import { endFaults, missingCable, otherEnd } from "./veth.ts";

const ONLY_ROOT = "only root can list firewall rules";

export const bridge = {
  what: "a bridge network",
  findings: async (host, network) => [
    ...(await bridgeFaultsOn(host, network)),
    ...(await ruleFaults(host, network)),
  ],
  async wiring(host, wired) {
    const cables = wired.cables.filter(({ network }) => network?.id === wired.network.id);
    const plugs = await Promise.all(cables.map((cable) => plugFaults(host, wired, cable)));
    return [...missingCable(wired), ...plugs.flat()];
  },

  async look({ session }, network) {
    const seen = observe(session);
    const interfaces = await seen.interfaces();
    const firewall = await seen.firewall();
    const found = interfaces.find((each) => each.name === network.bridge);
    const owners = await ownersOf(session, network);
    const ports = interfaces.filter(({ master }) => master === network.bridge);
    const nat = firewall && masqueradeRuleOf(firewall, network.subnets[0] ?? "");
    const rows = [
      ...addressRows(network),
      ["bridge", found ? formatInterfaceState(found) : `${network.bridge} is missing`],
      ...ports.map((port) => {
        const owner = owners.get(port.index) ?? "an interface that is not visible from this host";
        return ["port", `${port.name} ${port.state}, the other end of ${owner}`];
      }),
    ];
    if (!firewall) return [...rows, ["rules", ONLY_ROOT]];
    if (nat) rows.push(["NAT", nat.text]);
    for (const { text } of isolationRulesOfBridge(firewall, network.bridge))
      rows.push(["isolation", text]);
    return rows;
  },
} satisfies Driver;

/**
 * Maps the interface index of each host-side veth to a description of its container end:
 * `eth0 of NAME, ADDRESS`.
 */
async function ownersOf(
  session: ObservedHost["session"],
  { name }: Network,
): Promise<ReadonlyMap<number, string>> {
  const { containers, cables } = observe(session);
  const members = [...(await containers()).values()].filter(
    ({ running, addresses }) => running && name in addresses,
  );
  const found = members.map(async (container) =>
    (await cables(container)).flatMap(({ own, peer }): [number, string][] =>
      peer ? [[peer.index, `${own.name} of ${container.name}, ${own.addresses.join(", ")}`]] : [],
    ),
  );
  return new Map((await Promise.all(found)).flat());
}

async function plugFaults(
  host: ObservedHost,
  { container, network, outside }: AttachedContainer,
  cable: VethLink,
): Promise<Finding[]> {
  const { peer } = cable;
  const ends = endFaults(host, container, cable);
  if (!peer || ends.length > 0) return ends;
  const hasBridge = outside.some(({ name }) => name === network.bridge);
  if (!hasBridge || peer.master === network.bridge) return bridgeFaultsOn(host, network);
  const end = `${peer.name}, ${otherEnd(container, cable)},`;
  const fix = sh`ip link set dev ${peer.name} master ${network.bridge}`;
  if (peer.master === undefined) {
    return [
      problem(
        "cable-unplugged",
        `${end} is not a port of any bridge, so nothing leaves the container through it`,
        fix,
      ),
    ];
  }
  const what =
    `${end} is a port of ${peer.master}, ` +
    `and the bridge of the network ${network.name} is ${network.bridge}`;
  return [problem("cable-elsewhere", what, fix)];
}

const bridgeInWords = ({ name, bridge }: Network): string =>
  `${bridge}, the bridge of the network ${name},`;

async function bridgeFaultsOn(host: ObservedHost, network: Network): Promise<Finding[]> {
  const interfaces = await observe(host.session).interfaces();
  const found = interfaces.find(({ name }) => name === network.bridge);
  if (found) return bridgeFaults(network, found);
  const what = `${bridgeInWords(network)} is missing`;
  return [problem("bridge-missing", what, await engineRestart(host, network))];
}

export function bridgeFaults(network: Network, found: Interface): Finding[] {
  const { name, bridge, gateway, subnets } = network;
  const down = interfaceDown({ role: "bridge", name: bridge, network: name });
  const [subnet] = subnets;
  // An engine may report no gateway for docker0. The gateway is then the subnet's first address,
  // unless the engine's settings choose another address.
  const expected =
    gateway ?? (name === "bridge" && subnet !== undefined ? hostAddress(subnet, 1) : undefined);
  const withPrefix = `${expected}/${subnet?.split("/")[1]}`;
  const lost = problem(
    "address-missing",
    `${bridgeInWords(network)} does not have the address ${expected}, which is its containers' gateway`,
    sh`ip address add ${withPrefix} broadcast + dev ${bridge}`,
  );
  const faults: Finding[] = [];
  if (found.state === "down") faults.push(down);
  if (expected !== undefined && !hasAddress(found, expected)) faults.push(lost);
  return faults;
}

/**
 * The finding's message for each kind of missing Docker firewall rule. NAME is replaced with the
 * network's name.
 */
const MISSING_RULE_MESSAGES: Readonly<Record<EngineRulePurpose, string>> = {
  "address translation":
    "the MASQUERADE rule for the network NAME is missing, " +
    "so its containers' packets reach the outside with a private address, " +
    "and no answer comes back",
  "outbound traffic": "no rule lets the packets of the network NAME through to the outside",
  isolation: "no rule keeps the network NAME apart from the other bridges",
};

/**
 * Reports Docker's firewall rules that are missing for a bridge network. The engine writes these
 * rules only when it starts or creates the network, and does not notice if they are deleted.
 * `wanted` limits the findings to rules with the given purposes.
 */
export async function ruleFaults(
  host: ObservedHost,
  network: Network,
  wanted?: readonly EngineRulePurpose[],
): Promise<Finding[]> {
  const { firewall, networks } = observe(host.session);
  const rules = await firewall();
  const all = await networks();
  const lost = rules ? missingRulesOfNetworks(rules, [...all.values()]) : [];
  const services = lost.find((each) => each.network.id === network.id)?.services ?? [];
  const reported = services.filter((service) => wanted?.includes(service) ?? true);
  if (reported.length === 0) return [];
  const unfit = await incompatibleSettingsOn(host.session, ["iptables"]);
  if (unfit.length > 0) return unfit;
  // If only Docker's MASQUERADE rule is missing, suggest adding that rule by hand. The usual fix,
  // restarting the engine so that it rewrites its rules, would stop all containers.
  const isOnlyNat =
    services.join() === "address translation" &&
    rules?.chains.some(({ table, name }) => table === "nat" && name === "DOCKER");
  const [subnet] = network.subnets;
  const fix =
    isOnlyNat && subnet
      ? sh`iptables -t nat -A POSTROUTING -s ${subnet} ! -o ${network.bridge} -j MASQUERADE`
      : await engineRestart(host, network);
  return reported.map((service) =>
    problem("engine-rules", MISSING_RULE_MESSAGES[service].replace("NAME", network.name), fix),
  );
}

/**
 * Returns a fix that restarts the engine and then starts the network's containers again. Swarm
 * tasks are left out, because the swarm restarts them.
 */
export async function engineRestart({ session }: ObservedHost, network: Network): Promise<Advice> {
  const members = [...(await session.containers()).values()].filter(
    ({ running, addresses, labels }) =>
      running && network.name in addresses && !(SERVICE_LABEL in labels),
  );
  const names = members.map(({ name }) => name);
  return engineRestartAdvice(await engineSettingsOf(session), names.sort());
}
