import { parseCidr } from "../../../components/lib/cidr.ts";
import { interfaceName, ownerOf } from "../../../components/lib/util/identity.ts";
import { MacvlanNetwork } from "../../../components/MacvlanNetwork.ts";
import { OutsideHost } from "../../../components/OutsideHost.ts";
import { driver, knows, page, ping, published, silence, up } from "../../checks/lines.ts";
import type { LabCheck, LabOutputs } from "../../checks/schema.ts";
import type { CreatedContainer, Lab } from "../../environment/lab.ts";
import type { SharedResources } from "../../environment/shared.ts";
import { outsideHostParts } from "../../topology/ofComponents.ts";
import { parentNetworkPart } from "../../topology/parts.ts";
import type { LabSettings } from "../index.ts";
import { PARENT } from "./description.ts";

/** Port of the web server of the machine on the LAN, which returns each client's source address. */
const PORT = 8080;

/** An address, and the container that holds its namespace. */
interface Kept {
  readonly address: string;
  readonly of: string;
}

/** A container on the LAN. */
interface OnLan extends Pick<CreatedContainer, "base" | "name"> {
  readonly address: string;
}

/**
 * Row 10: two containers directly on a LAN. The LAN is the lab's own veth pair, so that no network
 * card of the host is touched: one end is the parent of a macvlan network, at the other end is a
 * machine with a web server.
 */
export function buildMacvlan(
  lab: Lab,
  { subnet, ipRange, addresses }: LabSettings["macvlan"],
  shared: SharedResources,
): LabOutputs {
  const { parent, output, machine } = lanOf(lab, subnet, shared);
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
  const [mac1, mac2] = [box("mac1"), box("mac2")];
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
      ...[mac1, mac2].flatMap((each) => ownChecks(each, parent, prefix)),
      ...[reachChecks(mac1, mac2), reachChecks(mac2, mac1)].flat(),
      ...[mac1, mac2].flatMap((each) => lanChecks(each, lan)),
      ping(
        "10.4-host",
        "the host reaches the machine on the LAN through the parent interface",
        "host",
        lan,
      ),
      ...[mac1, mac2].flatMap((each) => apartChecks(each, host)),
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

/**
 * Creates the veth pair. Returns its end on the lab's host, and the name of the container that
 * keeps the machine at the other end.
 */
function lanOf(lab: Lab, subnet: string, { identity }: SharedResources) {
  const machine = lab.named("lan");
  const cable = { interface: interfaceName(identity, PARENT), subnet };
  const { interface: output } = new OutsideHost(
    "lan",
    {
      ...cable,
      containerName: machine,
      image: lab.site.image("box"),
      port: PORT,
      owner: ownerOf(identity),
      labels: lab.labels,
    },
    lab.onEngine(),
  );
  lab.record(...outsideHostParts(machine, "box", cable, PORT, lab.site.on));
  return { machine, parent: cable.interface, output };
}

const ownChecks = ({ base, name, address }: OnLan, parent: string, prefix: number): LabCheck[] => [
  {
    id: `10.1-mac-${base}`,
    title: `${name} has a MAC address of its own, on an interface whose parent is ${parent}`,
    kind: "macvlan",
    container: name,
    parent,
    expect: "bridge",
  },
  up(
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
    knows(`10.2-name-${base}`, title, name, to.base, to.name),
  ];
}

function lanChecks({ base, name, address }: OnLan, to: Kept): LabCheck[] {
  const title = `that machine sees ${name} with its own address ${address}: there is no NAT`;
  return [
    ping(`10.3-ping-${base}`, `${name} reaches the machine on the LAN, ${to.address}`, name, to),
    page(`10.3-source-${base}`, title, name, to, PORT, `^${address.replaceAll(".", "\\.")}$`),
  ];
}

function apartChecks({ base, name }: OnLan, host: Kept): LabCheck[] {
  const title = `the host does not reach ${name}: a parent cannot talk to its own macvlan interfaces`;
  return [
    silence(`10.4-apart-${base}`, title, "host", name),
    silence(
      `10.4-back-${base}`,
      `nor does ${name} reach the host's address on the LAN, ${host.address}`,
      name,
      host,
    ),
  ];
}
