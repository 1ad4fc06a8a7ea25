import { clusterStore } from "../../../hosts/engineInfo.ts";
import { checkKind } from "../kind.ts";

export default checkKind("store", {
  how: "the engine's cluster store and advertised address are read from docker info",
  mayBe:
    "an engine that was started without its systemd drop-in, " +
    "or a later drop-in that overrides the store settings",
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
