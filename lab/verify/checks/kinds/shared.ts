import { checkKind } from "../kind.ts";

export default checkKind("shared", {
  how: "each engine is asked for the id of the network, and all ids must match",
  mayBe: "an engine that has no cluster store, or has lost its connection to the store",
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
