import { driver, noPingReplyCheck, ping } from "./lines.ts";
import { type ContainerOnHost, DEMO } from "./overlayNames.ts";
import type { LabCheck } from "./schema.ts";

export { type ContainerOnHost, DEMO, OUTSIDER, overlayContainer } from "./overlayNames.ts";

/**
 * The ping payload, in bytes, that fills an overlay packet when the hosts' MTU is 1500: VXLAN takes
 * 50 bytes, and the IP and ICMP headers take 28.
 */
const FULL_SIZE = 1422;

/**
 * Returns the checks that apply to both etcd and Swarm overlay networks (rows 1.1, 9.5 and 9.8 of
 * the tutorial). Expects one container on each host. `outsider` names an extra container on the
 * first host, which is not attached to the overlay network.
 */
export function overlayNetworkChecks(
  hosts: readonly { readonly name: string; readonly address: string }[],
  [first, second, ...further]: readonly ContainerOnHost[],
  outsider: string,
): LabCheck[] {
  const names = hosts.map(({ name }) => name);
  const between = Object.fromEntries(hosts.slice(0, 2).map(({ name, address }) => [name, address]));
  const checks: LabCheck[] = [];
  if (first) {
    const title = `${first.container} is on an overlay network, which connects containers across hosts`;
    checks.push(driver("1.1-overlay", title, first, "overlay"));
  }
  checks.push({
    id: "9.5-shared",
    title: `${names.join(" and ")} show ${DEMO} with the same id`,
    kind: "shared",
    network: DEMO,
    hosts: names,
  });
  if (!first) return checks;

  if (second) checks.push(...pairChecks(first, second, outsider, between));
  for (const { name: on, address } of hosts) {
    if (on !== first.on) continue;
    const title = `${outsider} reaches its host, ${on}`;
    checks.push(ping("9.8-outsider-host", title, { container: outsider, on }, { address }));
  }
  for (const container of further) checks.push(pingByName(container, first));
  return checks;
}

/** Maps each host name to the host's address. */
type Addresses = Record<string, string>;

/** Returns the connectivity checks for two overlay containers that run on different hosts. */
const pairChecks = (
  first: ContainerOnHost,
  second: ContainerOnHost,
  outsider: string,
  between: Addresses,
): LabCheck[] => [
  ...pings(first, second, between),
  ...pings(second, first, between),
  noPingReplyCheck(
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
  pingByName(from, to),
  ping(`9.8-full-${from.container}`, "and by its address, with full-size packets", from, to, {
    size: FULL_SIZE,
    between,
  }),
];

function pingByName(from: ContainerOnHost, to: ContainerOnHost): LabCheck {
  const title = `${from.container} on ${from.on} reaches ${to.container} on ${to.on} by its name`;
  return ping(`9.8-name-${from.container}`, title, from, { address: to.container });
}
