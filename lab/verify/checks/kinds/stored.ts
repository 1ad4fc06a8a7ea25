import { storedNetwork } from "../../../hosts/etcd.ts";
import { networkOf } from "../../../hosts/required.ts";
import { checkKind } from "../kind.ts";

export default checkKind("stored", {
  how: "the network's key is read from etcd (API v2) and compared with the engine's id",
  mayBe: "a store that was emptied, or a member of another cluster",
  async probe({ network, on }, sessions) {
    const session = sessions(on);
    const { id } = await networkOf(session, network);
    const value = await storedNetwork(session, id);
    if (!value) return { passed: false, actual: `etcd has no network ${id.slice(0, 24)}` };
    const { id: kept, name } = value;
    return {
      passed: kept === id && name === network,
      actual: `${name} is ${kept.slice(0, 24)} in etcd`,
    };
  },
});
