import { clusterStore } from "../../../hosts/engineInfo.ts";
import { checkKind } from "../kind.ts";

export default checkKind("store", {
  how: "docker info is asked for the engine's cluster store and what it advertises",
  mayBe:
    "an engine that was started without its drop-in, or with a later drop-in that overrides it",
  async probe({ on, expect }, sessions) {
    const found = await clusterStore(sessions(on));
    if (found === undefined) return { passed: false, actual: `no engine answers on ${on}` };
    const { url, advertise } = found;
    return {
      passed: url === expect.store && advertise === expect.advertise,
      actual: url === "" ? "no cluster store" : `${url}, advertised as ${advertise}`,
    };
  },
});
