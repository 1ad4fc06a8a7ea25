import { hasAddress, observe } from "../../../hosts/observe.ts";
import { networkOf, running } from "../../../hosts/required.ts";
import { checkKind } from "../kind.ts";

export default checkKind("bridged", {
  how: "eth0's peer is found by its index (/sys/class/net/eth0/iflink), and must be a port of the network's bridge",
  mayBe: "a veth pair that was detached from the bridge, or the wrong network",
  async probe({ container, on, network }, sessions) {
    const session = sessions(on);
    const { bridge } = await networkOf(session, network);
    const { inside, interfaces } = observe(session);
    const found = await running(session, container);
    const all = await inside(found);
    const own =
      all.find((each) => hasAddress(each, found.addresses[network])) ??
      all.find(({ name }) => name === "eth0");
    if (!own) return { passed: false, actual: `${container} has no eth0` };
    const index = own.peer ?? own.index;
    const port = (await interfaces()).find((each) => each.index === index);
    if (!port)
      return {
        passed: false,
        actual: `${own.name}@if${index}, and the host has no interface ${index}`,
      };
    const of = port.master ? `a port of ${port.master}` : "not a port of any bridge";
    return {
      passed: port.master === bridge,
      actual: `${own.name}@if${index} is ${port.name}, ${of}`,
    };
  },
});
