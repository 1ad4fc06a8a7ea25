import { interfacesAt } from "../from.ts";
import { checkKind } from "../kind.ts";

export default checkKind("interface", {
  how:
    "the interfaces are listed (ip-address(8)), " +
    "and the named interface must have the expected state and address",
  mayBe: "an interface that was set down, deleted, moved or given another address",
  async probe({ at, interface: name, expect }, sessions) {
    const state = (await interfacesAt(sessions, at)).get(name) ?? "absent";
    const wanted = expect.state === "absent" ? "absent" : `up ${expect.address}`;
    return { passed: state === wanted, actual: `${name} ${state}` };
  },
});
