import { driver, ping, silence } from "./lines.ts";
import { type ContainerOnHost, DEMO } from "./overlayNames.ts";
import type { LabCheck } from "./schema.ts";

export { type ContainerOnHost, DEMO, OUTSIDER, overlayContainer } from "./overlayNames.ts";

/**
 * Ping payload that fills a packet at a host MTU of 1500: VXLAN takes 50 bytes, the IP and ICMP
 * headers 28.
 */
const FULL_SIZE = 1422;

/**
 * Checks common to etcd and Swarm overlays: rows 1.1, 9.5 and 9.8 of the tutorial. Expects one
 * container on each host, and an outsider on the first.
 */
export function overlayNetworkChecks(
  hosts: readonly { readonly name: string; readonly address: string }[],
  [first, second, ...further]: readonly ContainerOnHost[],
  outsider: string,
): LabCheck[] {
  const names = hosts.map(({ name }) => name);
  const between = Object.fromEntries(hosts.slice(0, 2).map(({ name, address }) => [name, address]));
  return [
    ...(first
      ? [
          driver(
            "1.1-overlay",
            `${first.container} is on an overlay network, which connects containers across hosts`,
            first,
            "overlay",
          ),
        ]
      : []),
    {
      id: "9.5-shared",
      title: `${names.join(" and ")} show ${DEMO} with the same id`,
      kind: "shared",
      network: DEMO,
      hosts: names,
    },
    ...(first && second ? pairChecks(first, second, outsider, between) : []),
    ...hosts.flatMap(({ name: on, address }) =>
      on === first?.on
        ? ping(
            "9.8-outsider-host",
            `${outsider} reaches its host, ${on}`,
            { container: outsider, on },
            { address },
          )
        : [],
    ),
    ...(first ? further.map((each) => reaches(each, first)) : []),
  ];
}

/** Addresses of hosts, by their names. */
type Addresses = Record<string, string>;

/** Checks between two containers on different hosts. */
const pairChecks = (
  first: ContainerOnHost,
  second: ContainerOnHost,
  outsider: string,
  between: Addresses,
): LabCheck[] => [
  ...pings(first, second, between),
  ...pings(second, first, between),
  silence(
    "9.8-outsider",
    `${outsider} on ${first.on}, which is not on ${DEMO}, does not reach ${second.container}`,
    { container: outsider, on: first.on },
    second,
  ),
  {
    id: "9.8-vxlan",
    title: `traffic from ${first.container} to ${second.container} leaves ${first.on} as VXLAN`,
    kind: "vxlan",
    from: first,
    to: second,
    network: DEMO,
  },
];

const pings = (from: ContainerOnHost, to: ContainerOnHost, between: Addresses): LabCheck[] => [
  reaches(from, to),
  ping(`9.8-full-${from.container}`, "and by its address, with full-size packets", from, to, {
    size: FULL_SIZE,
    between,
  }),
];

function reaches(from: ContainerOnHost, to: ContainerOnHost): LabCheck {
  const title = `${from.container} on ${from.on} reaches ${to.container} on ${to.on} by its name`;
  return ping(`9.8-name-${from.container}`, title, from, { address: to.container });
}
