import { observe } from "../../../hosts/observe.ts";
import { running } from "../../../hosts/required.ts";
import { checkKind } from "../kind.ts";

export default checkKind("macvlan", {
  how: "the interfaces of the container and of the host are listed: eth0 must be of kind macvlan, on that parent and in that mode, with its own MAC address (ip-link(8))",
  mayBe: "the wrong network, or a parent that was deleted along with its macvlan interfaces",
  async probe(check, sessions) {
    const session = sessions(check.on);
    const { inside, interfaces } = observe(session);
    const all = await inside(await running(session, check.container));
    const own = all.find(({ name }) => name === "eth0");
    if (!own) return { passed: false, actual: `${check.container} has no eth0` };
    const { mac, mode } = own.link;
    if (own.parent === undefined)
      return {
        passed: false,
        actual: `eth0 is not a macvlan interface: its type is ${own.kind ?? "unknown"}`,
      };
    const parent = (await interfaces()).find(({ index }) => index === own.parent);
    const passed =
      parent?.name === check.parent &&
      mode === check.expect &&
      mac !== "" &&
      mac !== parent.link.mac;
    const whose = parent
      ? `${parent.name}, which has ${parent.link.mac}`
      : `number ${own.parent}, which the host does not have`;
    return { passed, actual: `eth0 has ${mac}, mode ${mode ?? "unknown"}; its parent is ${whose}` };
  },
});
