import {
  attached,
  driver,
  interfaces,
  networkNamespaceCheck,
  noPingReplyCheck,
  ping,
  published,
  tcp,
} from "../../checks/lines.ts";
import type { LabCheck, LabOutputs } from "../../checks/schema.ts";
import { BUILT_IN_NETWORKS, type Lab } from "../../environment/lab.ts";
import { reachableAddress } from "../../values/publishing.ts";
import type { LabSettings } from "../index.ts";

/**
 * Builds row 7 of the tutorial: one container that has only a loopback interface, and one container
 * that uses the host's network.
 */
export function buildIsolation(lab: Lab, { port }: LabSettings["isolation"]): LabOutputs {
  const { publishAddress } = lab.site;
  const address = reachableAddress(publishAddress);
  const test10 = lab.container("test10", {
    image: "box",
    hostname: "test10",
    network: BUILT_IN_NETWORKS.none,
  });
  const test11 = lab.container("test11", {
    image: "box",
    network: BUILT_IN_NETWORKS.host,
    listens: port,
    command: ["listen.sh", String(port), publishAddress],
    // On the host's network, a container needs this capability to listen on a port below 1024.
    capabilities: ["NET_BIND_SERVICE"],
    healthcheck: `curl -fsS -o /dev/null http://${address}:${port}/`,
  });

  return {
    urls: {},
    checks: [...noneChecks(test10.name), ...hostChecks(test11.name, address, port)],
  };
}

const noneChecks = (name: string): LabCheck[] => [
  driver(
    "1.1-none",
    `${name} is on the network none, whose null driver provides no networking`,
    name,
    "null",
  ),
  attached(
    "7.1-attached",
    `${name} is on the network none, without an address`,
    name,
    "none",
    false,
  ),
  interfaces("7.1-interfaces", `${name} has only a loopback interface`, name, ["lo"]),
  networkNamespaceCheck("7.1-stack", `${name} has a network namespace of its own`, name, "own"),
  ping("7.1-loopback", `${name} reaches itself`, name, { address: "127.0.0.1" }),
  noPingReplyCheck("7.1-silence", `${name} does not reach even the host's docker0`, name, {
    gateway: "bridge",
  }),
  published("7.1-unpublished", `no host port forwards to ${name}`, name),
];

function hostChecks(name: string, address: string, port: number): LabCheck[] {
  const title = `and yet it answers on the host's port ${port}: its sockets are the host's`;
  return [
    driver("1.1-host", `${name} is on the host's own network, whose driver is host`, name, "host"),
    attached(
      "7.2-attached",
      `${name} is on the network host, without an address of its own`,
      name,
      "host",
      false,
    ),
    networkNamespaceCheck("7.2-stack", `${name} is in the host's network namespace`, name, "host"),
    interfaces("7.2-interfaces", `${name} sees the host's interfaces`, name, "host"),
    published("7.2-published", `nothing is published for ${name}`, name),
    tcp("7.2-socket", title, "host", { address }, port, "open"),
  ];
}
