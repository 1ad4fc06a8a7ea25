import { hostAddress } from "../../../components/internal/index.ts";
import type { OutsideAddress } from "../../checks/fields.ts";
import {
  attached,
  doesNotResolveCheck,
  driver,
  httpBodyCheck,
  interfaces,
  networkNamespaceCheck,
  noPingReplyCheck,
  ping,
  resolvesCheck,
  tcp,
} from "../../checks/lines.ts";
import type { LabCheck, LabOutputs } from "../../checks/schema.ts";
import {
  BUILT_IN_NETWORKS,
  type CreatedContainer,
  type Lab,
  type Network,
} from "../../environment/lab.ts";
import type { LabSettings } from "../index.ts";
import { OUTSIDE_INTERFACE } from "./description.ts";

/** The port on which the web server of the simulated external machine listens. */
const OPEN = 8080;
/** A port of the simulated external machine on which nothing listens. */
const CLOSED = 8081;

/**
 * A container's name in the tutorial (`base`) and on the engine (`name`). The containers peer5 and
 * peer6 are additions that the tutorial does not have.
 */
type Named = Pick<CreatedContainer, "base" | "name">;

/**
 * Builds rows 1 to 4 of the tutorial: two containers on Docker's default bridge, two containers on
 * a user-defined bridge, and a simulated outside host whose web server responds with the client's
 * source address.
 */
export function buildBridge(lab: Lab, settings: LabSettings["bridge"]): LabOutputs {
  const box = (base: string, on: Network) =>
    lab.container(base, { image: "box", hostname: base, network: on });
  const test5 = box("test5", BUILT_IN_NETWORKS.bridge);
  const test6 = box("test6", BUILT_IN_NETWORKS.bridge);
  const userDefined = lab.network("bridge", "bridge-net", settings);
  const peer5 = box("peer5", userDefined);
  const peer6 = box("peer6", userDefined);
  const { keeper } = lab.outsideHost("outside", OUTSIDE_INTERFACE, settings.outside, OPEN);
  const outside = { address: hostAddress(settings.outside, 2), of: keeper };

  const host = hostAddress(settings.outside, 1);
  return {
    urls: {},
    checks: [
      driver(
        "1.1-bridge",
        `${test5.name} is on a bridge network, which connects containers on one host`,
        test5.name,
        "bridge",
      ),
      ...[test5, peer5].map(
        ({ base, name }): LabCheck => ({
          id: `2.1-private-${base}`,
          title: `${name} has a private address`,
          kind: "private",
          container: name,
        }),
      ),
      ...pingAndTcpChecks(outside),
      ...[test5, test6].map(({ base, name }) =>
        networkNamespaceCheck(
          `3.1-stack-${base}`,
          `${name} has a network namespace of its own`,
          name,
          "own",
        ),
      ),
      ...[test5, test6].flatMap((container) =>
        portChecks(container, BUILT_IN_NETWORKS.bridge.name),
      ),
      ...[peer5, peer6].flatMap((container) => portChecks(container, userDefined.name)),
      ...nameChecks(test5.name, test6.name, peer5.name, peer6.name),
      ...[test5, peer5].flatMap((container) => outsideChecks(container, host, outside)),
    ],
  };
}

const pingAndTcpChecks = (to: OutsideAddress): LabCheck[] => [
  ping("2.2-reach", "the outside host is reachable, as ping shows", "host", to),
  tcp(
    "2.2-service",
    `its web server on port ${OPEN} is available, as a TCP connection shows`,
    "host",
    to,
    OPEN,
    "open",
  ),
  tcp(
    "2.2-no-service",
    `its port ${CLOSED} is closed, although it answers ping`,
    "host",
    to,
    CLOSED,
    "closed",
  ),
];

function portChecks({ base, name }: Named, network: string): LabCheck[] {
  const bridge = network === BUILT_IN_NETWORKS.bridge.name ? "docker0" : `the bridge of ${network}`;
  const title = `the other end of ${name}'s eth0 is a port of ${bridge}`;
  return [
    interfaces(`3.1-interfaces-${base}`, `${name} has a loopback and one eth0`, name, [
      "eth0",
      "lo",
    ]),
    attached(
      `4.1-attached-${base}`,
      `${name} is on the network ${network}, with an address`,
      name,
      network,
      true,
    ),
    { id: `4.2-port-${base}`, title, kind: "bridged", container: name, network },
  ];
}

/**
 * Returns the checks that container names resolve only on a user-defined bridge, and that
 * containers reach each other on the same bridge but not across bridges.
 */
const nameChecks = (test5: string, test6: string, peer5: string, peer6: string): LabCheck[] => [
  ping("4.2-reach", `${test5} reaches ${test6} by its address`, test5, test6),
  doesNotResolveCheck(
    "4.2-no-name",
    `${test5} cannot resolve the name test6, since docker0 has no name server`,
    test5,
    "test6",
  ),
  resolvesCheck(
    "4.2-name",
    `${peer5} resolves the name peer6: a user-defined bridge has a name server`,
    peer5,
    "peer6",
    peer6,
  ),
  ping("4.2-peers", `${peer5} reaches ${peer6}`, peer5, peer6),
  noPingReplyCheck(
    "4.2-apart",
    `${test5} does not reach ${peer5} on the other bridge`,
    test5,
    peer5,
  ),
];

function outsideChecks({ base, name }: Named, host: string, to: OutsideAddress): LabCheck[] {
  const title = `the outside host sees ${name} as the host's address ${host}`;
  return [
    ping(`4.3-ping-${base}`, `${name} reaches the outside host, ${to.address}`, name, to),
    httpBodyCheck(`4.3-nat-${base}`, title, name, to, OPEN, `^${host.replaceAll(".", "\\.")}$`),
  ];
}
