import { hostAddress } from "../../../components/lib/cidr.ts";
import { SERVICE_LABEL } from "../../hosts/containers.ts";
import { engineSettingsOf, restartOf } from "../../hosts/engineSettings.ts";
import { unfitOn } from "../../hosts/engineVerdicts.ts";
import { type Advice, type Finding, problem } from "../../hosts/finding.ts";
import {
  type EngineRulePurpose,
  isolationOf,
  lostBy,
  masquerade,
} from "../../hosts/firewall/needed.ts";
import { type Interface, stateInWords } from "../../hosts/interfaces.ts";
import type { Network } from "../../hosts/networks.ts";
import { hasAddress, observe, type VethLink } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { sh } from "../../hosts/shell.ts";
import { interfaceDown } from "../faults/interfaceDown.ts";
import { type AttachedContainer, addressRows, type Driver } from "./driver.ts";
import { endFaults, missingCable, otherEnd } from "./veth.ts";

const ONLY_ROOT = "only root can list firewall rules";

export const bridge = {
  what: "a bridge network",
  findings: async (host, network) => [
    ...bridgeFaults(network, await observe(host.session).interfaces()),
    ...(await ruleFaults(host, network)),
  ],
  wiring: (host, wired) => [
    ...missingCable(wired),
    ...wired.cables
      .filter(({ network }) => network?.id === wired.network.id)
      .flatMap((cable) => plugFaults(host, wired, cable)),
  ],

  async look({ session }, network) {
    const seen = observe(session);
    const [interfaces, firewall] = [await seen.interfaces(), await seen.firewall()];
    const found = interfaces.find((each) => each.name === network.bridge);
    const owners = await ownersOf(session, network);
    const ports = interfaces.filter(({ master }) => master === network.bridge);
    const nat = firewall && masquerade(firewall, network.subnets[0] ?? "");
    return [
      ...addressRows(network),
      ["bridge", found ? stateInWords(found) : `${network.bridge} is missing`],
      ...ports.map((port) => {
        const owner = owners.get(port.index) ?? "an interface that is not visible from this host";
        return ["port", `${port.name} ${port.state}, the other end of ${owner}`];
      }),
      ...(firewall ? [] : [["rules", ONLY_ROOT]]),
      ...(nat ? [["NAT", nat.text]] : []),
      ...(firewall ? isolationOf(firewall, network.bridge) : []).map(({ text }) => [
        "isolation",
        text,
      ]),
    ];
  },
} satisfies Driver;

/** Maps each host interface's index to its veth peer: `eth0 of NAME, ADDRESS`. */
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

function plugFaults(
  host: Pick<ObservedHost, "name">,
  { container, network, outside }: AttachedContainer,
  cable: VethLink,
): Finding[] {
  const { peer } = cable;
  const ends = endFaults(host, container, cable);
  if (!peer || ends.length > 0) return ends;
  if (peer.master === network.bridge) return bridgeFaults(network, outside);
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
  const what = `${end} is a port of ${peer.master}, and the bridge of the network ${network.name} is ${network.bridge}`;
  return [problem("cable-elsewhere", what, fix)];
}

export function bridgeFaults(
  { name, bridge, gateway, subnets }: Network,
  outside: readonly Interface[],
): Finding[] {
  const found = outside.find((each) => each.name === bridge);
  const whose = `${bridge}, the bridge of the network ${name},`;
  if (!found) return [problem("bridge-missing", `${whose} is missing`)];
  const down = interfaceDown({ role: "bridge", name: bridge, network: name });
  const [subnet] = subnets;
  // An engine may report no gateway for docker0: then it is the subnet's first address, unless its
  // settings set another.
  const expected =
    gateway ?? (name === "bridge" && subnet !== undefined ? hostAddress(subnet, 1) : undefined);
  const withPrefix = `${expected}/${subnet?.split("/")[1]}`;
  const lost = problem(
    "address-missing",
    `${whose} does not have the address ${expected}, which is its containers' gateway`,
    sh`ip address add ${withPrefix} broadcast + dev ${bridge}`,
  );
  return [
    ...(found.state === "down" ? [down] : []),
    ...(expected === undefined || hasAddress(found, expected) ? [] : [lost]),
  ];
}

/** What follows if the engine's rules for a service are missing. */
const WITHOUT: Readonly<Record<EngineRulePurpose, string>> = {
  "address translation":
    "the MASQUERADE rule for the network NAME is missing, so its containers' packets reach the outside with a private address, and no answer comes back",
  "outbound traffic": "no rule lets the packets of the network NAME through to the outside",
  isolation: "no rule keeps the network NAME apart from the other bridges",
};

/**
 * The engine writes its rules when it starts or creates the network, and does not notice that they
 * are gone. `wanted` limits the findings to these services.
 */
export async function ruleFaults(
  host: ObservedHost,
  network: Network,
  wanted?: readonly EngineRulePurpose[],
): Promise<Finding[]> {
  const { firewall, networks } = observe(host.session);
  const [rules, all] = [await firewall(), await networks()];
  const lost = rules ? lostBy(rules, [...all.values()]) : [];
  const services = lost.find((each) => each.network.id === network.id)?.services ?? [];
  const reported = services.filter((service) => wanted?.includes(service) ?? true);
  if (reported.length === 0) return [];
  const unfit = await unfitOn(host.session, ["iptables"]);
  if (unfit.length > 0) return unfit;
  // One missing rule is no reason to stop all containers.
  const isOnlyNat =
    services.join() === "address translation" &&
    rules?.chains.some(({ table, name }) => table === "nat" && name === "DOCKER");
  const [subnet] = network.subnets;
  const fix =
    isOnlyNat && subnet
      ? sh`iptables -t nat -A POSTROUTING -s ${subnet} ! -o ${network.bridge} -j MASQUERADE`
      : await engineRestart(host, network);
  return reported.map((service) =>
    problem("engine-rules", WITHOUT[service].replace("NAME", network.name), fix),
  );
}

/**
 * A restart of the engine, after which the containers of a network run again. A swarm starts its
 * own tasks.
 */
export async function engineRestart({ session }: ObservedHost, network: Network): Promise<Advice> {
  const members = [...(await session.containers()).values()].filter(
    ({ running, addresses, labels }) =>
      running && network.name in addresses && !(SERVICE_LABEL in labels),
  );
  const names = members.map(({ name }) => name);
  return restartOf(await engineSettingsOf(session), names.sort());
}
