import { fromHost, hostOfSource } from "../../../../stacks/checks/fields.ts";
import { interfacesAt } from "../from.ts";
import { checkKind } from "../kind.ts";

/**
 * How many times to compare a container's interfaces with the host's before the check fails. The
 * two lists can differ briefly, because the host's interfaces change whenever a container starts or
 * stops.
 */
const ATTEMPTS = 4;

/**
 * Renumbers the ethN interface names from eth0 upwards. When a container is reconnected to a
 * network, Docker uses the next number, so the container has eth1 instead of eth0.
 */
function renumbered(names: readonly string[]): string[] {
  let next = 0;
  return names.map((name) => (/^eth\d+$/.test(name) ? `eth${next++}` : name));
}

export default checkKind("interfaces", {
  how: "the names of all interfaces are compared with the expected names",
  mayBe: "the wrong network, or an interface added by hand",
  async probe({ at, expect }, sessions) {
    const host = fromHost(hostOfSource(at));
    for (let attempt = 1; ; attempt += 1) {
      const names = [...(await interfacesAt(sessions, at)).keys()].sort();
      const wanted =
        expect === "host"
          ? [...(await interfacesAt(sessions, host)).keys()].sort()
          : [...expect].sort();
      const comparable = expect === "host" ? names : renumbered(names);
      const passed = comparable.join() === wanted.join();
      const list =
        names.length > 4
          ? `${names.slice(0, 4).join(", ")} and ${names.length - 4} more`
          : names.join(", ");
      if (passed || expect !== "host" || attempt === ATTEMPTS) return { passed, actual: list };
    }
  },
});
