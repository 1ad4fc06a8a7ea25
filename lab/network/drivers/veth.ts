import { type Finding, problem, sh } from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import type { VethLink } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { interfaceDown } from "../faults/interfaceDown.ts";
import type { AttachedContainer } from "./driver.ts";

/** The engine gives a container new veth pairs at each start. */
const restartOf = ({ name }: Container) => sh`docker restart ${name}`;

export function missingCable({ container, cables }: AttachedContainer): Finding[] {
  if (cables.length > 0) return [];
  const what = `the container ${container.name} has no veth pair: eth0 is missing`;
  return [problem("cable-missing", what, restartOf(container))];
}

export const otherEnd = ({ name }: Container, { own }: VethLink): string =>
  `the other end of ${own.name} of ${name}`;

/** Reports an end that is down or missing in the veth pair between a container and its host. */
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
        restartOf(container),
      ),
    ];
  }
  if (peer.state !== "down") return [];
  return [interfaceDown({ role: "host end", name: peer.name, container, otherEnd: own.name })];
}
