import { fromHost, hostOfSource } from "../../../../stacks/checks/fields.ts";
import { interfacesAt } from "../from.ts";
import { checkKind } from "../kind.ts";

/**
 * How often to compare the interfaces of two places: those of a host change whenever a container
 * starts or stops.
 */
const LOOKS = 4;

/** A container that is connected again gets the next number: eth1 in place of eth0. */
function renumbered(names: readonly string[]): string[] {
  let next = 0;
  return names.map((name) => (/^eth\d+$/.test(name) ? `eth${next++}` : name));
}

export default checkKind("interfaces", {
  how: "the names of all interfaces are compared with the lesson's",
  mayBe: "the wrong network, or an interface added by hand",
  async probe({ at, expect }, sessions) {
    const host = fromHost(hostOfSource(at));
    for (let look = 1; ; look += 1) {
      const names = [...(await interfacesAt(sessions, at)).keys()].sort();
      const wanted =
        expect === "host"
          ? [...(await interfacesAt(sessions, host)).keys()].sort()
          : [...expect].sort();
      const passed = (expect === "host" ? names : renumbered(names)).join() === wanted.join();
      const list =
        names.length > 4
          ? `${names.slice(0, 4).join(", ")} and ${names.length - 4} more`
          : names.join(", ");
      if (passed || expect !== "host" || look === LOOKS) return { passed, actual: list };
    }
  },
});
