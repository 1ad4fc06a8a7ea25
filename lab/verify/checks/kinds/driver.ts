import { requireNetwork, requireRunningContainer } from "../../../hosts/required.ts";
import { checkKind } from "../kind.ts";

export default checkKind("driver", {
  how: "the engine is asked for the driver of the container's network",
  mayBe: "a container that was created with a different --network",
  async probe({ at, expect }, sessions) {
    const session = sessions(at.on);
    const [name] = Object.keys((await requireRunningContainer(session, at.container)).addresses);
    if (name === undefined) return { passed: false, actual: "on no network" };
    const found = (await requireNetwork(session, name)).driver;
    return { passed: found === expect, actual: `the network ${name} has driver ${found}` };
  },
});
