import type { Container } from "../../hosts/containers.ts";
import { type Finding, problem } from "../../hosts/finding.ts";
import type { VethLink } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { interfaceDown } from "../faults/interfaceDown.ts";
import type { AttachedContainer } from "./driver.ts";

export const missingCable = ({ container, cables }: AttachedContainer): Finding[] =>
  cables.length === 0
    ? [
        problem(
          "cable-missing",
          `the container ${container.name} has no veth pair: eth0 is missing`,
        ),
      ]
    : [];

export const otherEnd = ({ name }: Container, { own }: VethLink): string =>
  `the other end of ${own.name} of ${name}`;

/** What is wrong with the two ends of a veth pair between a container and its host. */
export function endFaults(
  host: Pick<ObservedHost, "name">,
  container: Container,
  cable: VethLink,
): Finding[] {
  const { own, peer } = cable;
  const end = otherEnd(container, cable);
  if (own.state === "down")
    return [interfaceDown({ role: "container end", name: own.name, container })];
  if (!peer) {
    return [
      problem(
        "cable-missing",
        `${end} is not on ${host.name}, which has no interface number ${own.peer}`,
      ),
    ];
  }
  if (peer.state !== "down") return [];
  return [interfaceDown({ role: "host end", name: peer.name, container, otherEnd: own.name })];
}
