import { driver, noPingReplyCheck, ping } from "./lines.ts";
import type { ContainerOnHost } from "./overlayNames.ts";
import type { LabCheck } from "./schema.ts";

/** A container on the overlay. A check's id has `base`, the container's name in the tutorial. */
export interface OverlayContainer {
  readonly base: string;
  readonly place: ContainerOnHost;
}

/** What a lab has built for rows 9.5 to 9.8 of the tutorial, with the names on the engines. */
export interface OverlayObjects {
  readonly network: string;
  /** One container on each host. */
  readonly containers: readonly OverlayContainer[];
  /** A further container on the first host, which is not attached to the overlay network. */
  readonly outsider: string;
}

/**
 * The ping payload, in bytes, that fills an overlay packet when the hosts' MTU is 1500: VXLAN takes
 * 50 bytes, and the IP and ICMP headers take 28.
 */
const FULL_SIZE = 1422;

/**
 * Returns the checks that apply to both etcd and Swarm overlay networks (rows 1.1, 9.5 and 9.8 of
 * the tutorial).
 */
export function overlayNetworkChecks(
  hosts: readonly { readonly name: string; readonly address: string }[],
  objects: OverlayObjects,
): LabCheck[] {
  const { network, outsider } = objects;
  const [first, second, ...further] = objects.containers;
  const names = hosts.map(({ name }) => name);
  const between = Object.fromEntries(hosts.slice(0, 2).map(({ name, address }) => [name, address]));
  const checks: LabCheck[] = [];
  if (first) {
    const title = `${first.place.container} is on an overlay network, which connects containers across hosts`;
    checks.push(driver("1.1-overlay", title, first.place, "overlay"));
  }
  checks.push({
    id: "9.5-shared",
    title: `${names.join(" and ")} show ${network} with the same id`,
    kind: "shared",
    network,
    hosts: names,
  });
  if (!first) return checks;

  if (second) {
    checks.push(...pings(first, second, between), ...pings(second, first, between));
    checks.push(...pathChecks(first.place, second.place, objects));
  }
  for (const { name: on, address } of hosts) {
    if (on !== first.place.on) continue;
    const title = `${outsider} reaches its host, ${on}`;
    checks.push(ping("9.8-outsider-host", title, { container: outsider, on }, { address }));
  }
  for (const container of further) checks.push(pingByName(container, first));
  return checks;
}

/** Maps each host name to the host's address. */
type Addresses = Record<string, string>;

/** Returns the checks that only the VXLAN tunnel leads from the first host to `second`. */
const pathChecks = (
  first: ContainerOnHost,
  second: ContainerOnHost,
  { network, outsider }: OverlayObjects,
): LabCheck[] => [
  noPingReplyCheck(
    "9.8-outsider",
    `${outsider} on ${first.on}, which is not on ${network}, does not reach ${second.container}`,
    { container: outsider, on: first.on },
    second,
  ),
  {
    id: "9.8-vxlan",
    title: `traffic from ${first.container} to ${second.container} leaves ${first.on} as VXLAN`,
    kind: "vxlan",
    from: first,
    to: second,
    network,
  },
];

function pings(from: OverlayContainer, to: OverlayContainer, between: Addresses): LabCheck[] {
  const title = "and by its address, with full-size packets";
  const options = { size: FULL_SIZE, between };
  const fullSize = ping(`9.8-full-${from.base}`, title, from.place, to.place, options);
  return [pingByName(from, to), fullSize];
}

function pingByName({ base, place }: OverlayContainer, { place: to }: OverlayContainer): LabCheck {
  const title = `${place.container} on ${place.on} reaches ${to.container} on ${to.on} by its name`;
  return ping(`9.8-name-${base}`, title, place, { address: to.container });
}
