import { checkKind } from "../kind.ts";

export default checkKind("shared", {
  how: "each engine is asked for the id of the network: all must match",
  mayBe: "an engine without the store, or one that lost it",
  async probe({ network, hosts }, sessions) {
    const ids = await Promise.all(
      hosts.map(
        async (host) => (await sessions(host).networks()).get(network)?.id ?? `none on ${host}`,
      ),
    );
    const distinct = [...new Set(ids.map((id) => id.slice(0, 24)))];
    return {
      passed: distinct.length === 1 && !distinct[0]?.startsWith("none"),
      actual: distinct.join(", "),
    };
  },
});
