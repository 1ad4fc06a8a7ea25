import { type Finding, problem, type Shell, sh } from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import type { Interface } from "../../hosts/interfaces.ts";
import { commandIn, type Netns } from "../../hosts/netns.ts";
import { netnsExecOfProcess } from "../../hosts/netnsExec.ts";

type InContainer = Pick<Container, "name" | "pid">;

/**
 * Describes an interface that is down. `name` is the interface's name. `role` says what the
 * interface is, such as a bridge or the host's end of a veth pair, and selects the wording of the
 * finding and its fix.
 */
export type DownInterface = { readonly name: string } & (
  | { readonly role: "hop"; readonly netns: Netns; readonly label: string }
  | { readonly role: "way out"; readonly netns: Netns }
  | { readonly role: "bridge"; readonly network: string }
  | {
      readonly role: "parent";
      readonly network: string;
      readonly driver: string;
      readonly state: Interface["state"];
    }
  | { readonly role: "host end"; readonly container: InContainer; readonly otherEnd: string }
  | { readonly role: "container end"; readonly container: InContainer }
  | { readonly role: "container loopback"; readonly container: InContainer }
  | {
      readonly role: "in a namespace";
      readonly namespace: string;
      readonly otherEnd: string | undefined;
    }
);

/** Builds the `interface-down` finding. No other code creates a finding with this id. */
export const interfaceDown = (fault: DownInterface): Finding =>
  problem("interface-down", inWords(fault), fixFor(fault));

function inWords(fault: DownInterface): string {
  const { name } = fault;
  switch (fault.role) {
    case "hop":
      return `${fault.label} is down`;
    case "way out":
      return `${name} of ${fault.netns.name} is down`;
    case "bridge":
      return `${name}, the bridge of the network ${fault.network}, is down`;
    case "parent":
      return `${name}, the parent of the ${fault.driver} network ${fault.network}, is ${fault.state}`;
    case "host end":
      return (
        `${name}, the other end of ${fault.otherEnd} of ${fault.container.name}, ` +
        "is down: the link has no carrier"
      );
    case "container end":
      return `${name} in the container ${fault.container.name} is down, so it passes no traffic`;
    case "container loopback":
      return `the loopback of ${fault.container.name} is down`;
    case "in a namespace": {
      const { namespace, otherEnd } = fault;
      const effect =
        otherEnd === undefined
          ? "it passes no traffic"
          : `its other end, ${otherEnd}, has no carrier`;
      return `${name} in the namespace ${namespace} is down, so ${effect}`;
    }
  }
}

function fixFor(fault: DownInterface): Shell {
  const setUp = sh`ip link set dev ${fault.name} up`;
  if ("netns" in fault) return commandIn(fault.netns, setUp);
  if (fault.role === "in a namespace")
    return sh`ip -n ${fault.namespace} link set ${fault.name} up`;
  if (fault.role === "container end" || fault.role === "container loopback") {
    return sh`${netnsExecOfProcess(fault.container.pid)} ${setUp}`;
  }
  return setUp;
}
