import { etcdVersion } from "../../../hosts/etcd.ts";
import { checkKind } from "../kind.ts";

export default checkKind("versions", {
  how:
    "each host's etcd is asked for its version: " +
    "all versions must be equal, and between 3.3 and 3.5",
  mayBe: "a stopped etcd member, or an upgrade on only one host",
  async probe({ hosts, memberNames }, sessions) {
    const memberOn = (host: string) => ({
      name: memberNames?.[host] ?? host,
      session: sessions(host),
    });
    const found = await Promise.all(
      hosts.map(async (host) => (await etcdVersion(memberOn(host))) ?? `none on ${host}`),
    );
    const distinct = [...new Set(found)];
    const passed = distinct.length === 1 && /^3\.[345]\./.test(distinct[0] ?? "");
    return { passed, actual: `etcd ${distinct.join(" and ")}` };
  },
});
