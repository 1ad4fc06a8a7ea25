import { hasAddress, observe } from "../../../hosts/observe.ts";
import { requireNetwork, requireRunningContainer } from "../../../hosts/required.ts";
import { checkKind } from "../kind.ts";

export default checkKind("bridged", {
  how:
    "eth0's peer is found by its index (/sys/class/net/eth0/iflink), " +
    "and must be a port of the network's bridge",
  mayBe: "a veth pair that was detached from the bridge, or the wrong network",
  async probe({ container, on, network }, sessions) {
    const session = sessions(on);
    const { bridge } = await requireNetwork(session, network);
    const { inside, interfaces } = observe(session);
    const found = await requireRunningContainer(session, container);
    const containerInterfaces = await inside(found);
    const containerEnd =
      containerInterfaces.find((each) => hasAddress(each, found.addresses[network])) ??
      containerInterfaces.find(({ name }) => name === "eth0");
    if (!containerEnd) return { passed: false, actual: `${container} has no eth0` };
    const index = containerEnd.peer ?? containerEnd.index;
    const port = (await interfaces()).find((each) => each.index === index);
    if (!port)
      return {
        passed: false,
        actual: `${containerEnd.name}@if${index}, and the host has no interface ${index}`,
      };
    const membership = port.master ? `a port of ${port.master}` : "not a port of any bridge";
    return {
      passed: port.master === bridge,
      actual: `${containerEnd.name}@if${index} is ${port.name}, ${membership}`,
    };
  },
});
