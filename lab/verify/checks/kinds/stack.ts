import { ProbeError } from "../../../hosts/probeError.ts";
import { runFrom } from "../from.ts";
import { checkKind } from "../kind.ts";

const OWN_NAMESPACE = ["readlink", "/proc/self/ns/net"];

export default checkKind("stack", {
  how:
    "the container's network namespace, /proc/self/ns/net, " +
    "is compared with the host's (namespaces(7))",
  mayBe: "a container that was created with a different --network",
  async probe({ at, expect }, sessions) {
    const inside = await runFrom(sessions, at, OWN_NAMESPACE, "network");
    if (inside === undefined) throw new ProbeError(`cannot run commands in ${at.container}`);
    const outside = await sessions(at.on).readOrUndefined(OWN_NAMESPACE);
    if (outside === undefined)
      throw new ProbeError("cannot read the network namespace of the container's host");
    return inside === outside
      ? { passed: expect === "host", actual: `${inside}, same as the host's` }
      : { passed: expect === "own", actual: `${inside}, the host's is ${outside}` };
  },
});
