import { observe } from "../../../hosts/observe.ts";
import { requireRunningContainer } from "../../../hosts/required.ts";
import { checkKind } from "../kind.ts";

export default checkKind("macvlan", {
  how:
    "the interfaces of the container and of the host are listed: " +
    "eth0 must be a macvlan interface with the expected parent and mode, " +
    "and with its own MAC address (ip-link(8))",
  mayBe: "the wrong network, or a parent that was deleted along with its macvlan interfaces",
  async probe(check, sessions) {
    const session = sessions(check.on);
    const { inside, interfaces } = observe(session);
    const all = await inside(await requireRunningContainer(session, check.container));
    const eth0 = all.find(({ name }) => name === "eth0");
    if (!eth0) return { passed: false, actual: `${check.container} has no eth0` };
    const { mac, mode } = eth0.link;
    if (eth0.parent === undefined)
      return {
        passed: false,
        actual: `eth0 is not a macvlan interface: its type is ${eth0.kind ?? "unknown"}`,
      };
    const parent = (await interfaces()).find(({ index }) => index === eth0.parent);
    const passed =
      parent?.name === check.parent &&
      mode === check.expect &&
      mac !== "" &&
      mac !== parent.link.mac;
    const parentText = parent
      ? `${parent.name}, which has ${parent.link.mac}`
      : `number ${eth0.parent}, which the host does not have`;
    const actual = `eth0 has ${mac}, mode ${mode ?? "unknown"}; its parent is ${parentText}`;
    return { passed, actual };
  },
});
