import type { Container } from "../../hosts/containers.ts";
import { type Finding, problem } from "../../hosts/finding.ts";
import { netnsExecOfProcess } from "../../hosts/netnsExec.ts";
import type { Cable } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { sh } from "../../hosts/shell.ts";
import type { Wired } from "./driver.ts";

export const missingCable = ({ container, cables }: Wired): Finding[] =>
  cables.length === 0
    ? [problem("cable-missing", `the container ${container.name} has no veth pair: eth0 is missing`)]
    : [];

export const otherEnd = ({ name }: Container, { own }: Cable): string => `the other end of ${own.name} of ${name}`;

/** What is wrong with the two ends of a veth pair between a container and its host. */
export function endFaults(host: Pick<ObservedHost, "name">, container: Container, cable: Cable): Finding[] {
  const { own, peer } = cable;
  const end = otherEnd(container, cable);
  if (own.state === "down") return [interfaceDown(container, own.name)];
  if (!peer) {
    return [problem("cable-missing", `${end} is not on ${host.name}, which has no interface number ${own.peer}`)];
  }
  if (peer.state !== "down") return [];
  return [
    problem(
      "interface-down",
      `${peer.name}, ${end}, is down: the link has no carrier`,
      sh`ip link set dev ${peer.name} up`,
    ),
  ];
}

export const interfaceDown = ({ name, pid }: Container, own: string): Finding =>
  problem(
    "interface-down",
    `${own} in the container ${name} is down, so it passes no traffic`,
    sh`${netnsExecOfProcess(pid)} ip link set dev ${own} up`,
  );
