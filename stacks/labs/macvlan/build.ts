import { MacvlanNetwork } from "../../../components/index.ts";
import { parseCidr } from "../../../components/internal/index.ts";
import type { OutsideAddress } from "../../checks/fields.ts";
import {
  driver,
  httpBodyCheck,
  interfaceUpCheck,
  noPingReplyCheck,
  ping,
  published,
  resolvesCheck,
} from "../../checks/lines.ts";
import type { LabCheck, LabOutputs } from "../../checks/schema.ts";
import type { CreatedContainer, Lab } from "../../environment/lab.ts";
import { parentNetworkPart } from "../../topology/parts.ts";
import type { LabSettings } from "../index.ts";
import { MACVLAN_PARENT_INTERFACE } from "./description.ts";

/**
 * The port of the web server on the simulated LAN. The server responds with the client's source
 * address.
 */
const PORT = 8080;

/** A container on the macvlan network, with the container's address on the simulated LAN. */
interface OnLan extends Pick<CreatedContainer, "base" | "name"> {
  readonly address: string;
}

/**
 * Builds row 10 of the tutorial: two containers that a macvlan network attaches directly to a LAN.
 * The LAN is simulated with a veth pair, so the lab touches none of the host's network cards. One
 * end of the veth pair is the macvlan parent, and the other end leads to a simulated machine with a
 * web server.
 */
export function buildMacvlan(
  lab: Lab,
  { subnet, ipRange, addresses }: LabSettings["macvlan"],
): LabOutputs {
  const outside = lab.outsideHost("lan", MACVLAN_PARENT_INTERFACE, subnet, PORT);
  const { hostEnd: parent, output, keeper: machine } = outside;
  const lan = { address: addresses.machine, of: machine };
  const name = lab.named("macvlan-net");
  const block = { subnet, gateway: lan.address };
  const { networkName } = new MacvlanNetwork(
    "macvlan",
    { networkName: name, parent: output, ...block, ipRange, labels: lab.labels },
    lab.onEngine(),
  );
  lab.record(parentNetworkPart("macvlan", name, { parent, ...block }, machine, lab.site.on));
  const network = { name, networkName, by: "macvlan" } as const;
  const box = (base: "mac1" | "mac2"): OnLan => {
    const address = addresses[base];
    return { ...lab.container(base, { image: "box", hostname: base, network, address }), address };
  };
  const mac1 = box("mac1");
  const mac2 = box("mac2");
  const host = { address: addresses.host, of: machine };
  const prefix = parseCidr(subnet).subnetMask;
  return {
    urls: {},
    checks: [
      driver(
        "10.1-driver",
        `${mac1.name} is on a macvlan network, which puts containers on a LAN`,
        mac1.name,
        "macvlan",
      ),
      ...[mac1, mac2].flatMap((each) => interfaceChecks(each, parent, prefix)),
      ...reachChecks(mac1, mac2),
      ...reachChecks(mac2, mac1),
      ...[mac1, mac2].flatMap((each) => lanChecks(each, lan)),
      ping(
        "10.4-host",
        "the host reaches the machine on the LAN through the parent interface",
        "host",
        lan,
      ),
      ...[mac1, mac2].flatMap((each) => hostIsolationChecks(each, host)),
      ...[mac1, mac2].map(({ base, name }) =>
        published(
          `10.5-unpublished-${base}`,
          `no host port forwards to ${name}, and the LAN needs none`,
          name,
        ),
      ),
    ],
  };
}

const interfaceChecks = (
  { base, name, address }: OnLan,
  parent: string,
  prefix: number,
): LabCheck[] => [
  {
    id: `10.1-mac-${base}`,
    title: `${name} has a MAC address of its own, on an interface whose parent is ${parent}`,
    kind: "macvlan",
    container: name,
    parent,
    expect: "bridge",
  },
  interfaceUpCheck(
    `10.1-address-${base}`,
    `${name} has an address on the LAN`,
    name,
    "eth0",
    `${address}/${prefix}`,
  ),
];

function reachChecks({ base, name }: OnLan, to: OnLan): LabCheck[] {
  const title = `${name} resolves the name ${to.base}: a macvlan network has Docker's name server`;
  return [
    ping(`10.2-ping-${base}`, `${name} reaches ${to.name} by its address`, name, to.name),
    resolvesCheck(`10.2-name-${base}`, title, name, to.base, to.name),
  ];
}

function lanChecks({ base, name, address }: OnLan, to: OutsideAddress): LabCheck[] {
  const title = `that machine sees ${name} with its own address ${address}: there is no NAT`;
  return [
    ping(`10.3-ping-${base}`, `${name} reaches the machine on the LAN, ${to.address}`, name, to),
    httpBodyCheck(
      `10.3-source-${base}`,
      title,
      name,
      to,
      PORT,
      `^${address.replaceAll(".", "\\.")}$`,
    ),
  ];
}

function hostIsolationChecks({ base, name }: OnLan, host: OutsideAddress): LabCheck[] {
  const title = `the host does not reach ${name}: a parent cannot talk to its own macvlan interfaces`;
  return [
    noPingReplyCheck(`10.4-apart-${base}`, title, "host", name),
    noPingReplyCheck(
      `10.4-back-${base}`,
      `nor does ${name} reach the host's address on the LAN, ${host.address}`,
      name,
      host,
    ),
  ];
}
