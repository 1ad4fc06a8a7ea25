import { storedNetwork } from "../../../hosts/etcd.ts";
import { requireNetwork } from "../../../hosts/required.ts";
import { checkKind } from "../kind.ts";

export default checkKind("stored", {
  how:
    "the network's key is read from etcd (API v2), " +
    "and the stored network id is compared with the id that the engine reports",
  mayBe: "a cluster store that was emptied, or an etcd member that belongs to another cluster",
  async probe({ network, on, member = on }, sessions) {
    const session = sessions(on);
    const { id } = await requireNetwork(session, network);
    const value = await storedNetwork({ name: member, session }, id);
    if (!value) return { passed: false, actual: `etcd has no network ${id.slice(0, 24)}` };
    const { id: storedId, name } = value;
    return {
      passed: storedId === id && name === network,
      actual: `${name} is ${storedId.slice(0, 24)} in etcd`,
    };
  },
});
