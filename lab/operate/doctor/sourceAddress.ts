import { answersAbout, sourceRouteFinding } from "../../../components/host/index.ts";
import {
  type Facts,
  type Finding,
  ok,
  problem,
  skipped,
} from "../../../components/internal/index.ts";
import type { PlannedHost } from "./host.ts";

type Peer = Pick<PlannedHost, "name" | "address">;

/**
 * Checks that a host connects to its peers from the `address` in its settings. If an interface has
 * several addresses, the kernel prefers the first, which may be the wrong source address.
 */
export function judgeSourceAddress(
  answers: Facts,
  { host, facts }: { readonly host: Peer; readonly facts: Facts },
  peers: readonly Peer[],
): Finding[] {
  const id = "source-address";
  // Skip the source address check if no interface of the host has the configured address, which
  // another finding reports.
  if (facts.get("check.member.address")) return [];
  const routes = peers.map((peer) => ({
    peer,
    source: answersAbout(answers, peer.address).get("source"),
  }));
  const wrong = routes.filter(({ source }) => source !== undefined && source !== host.address);
  if (wrong.length === 0) {
    const isKnown = routes.every(({ source }) => source !== undefined);
    if (!isKnown)
      return [
        skipped(id, "cannot determine the address from which it connects to the other hosts"),
      ];
    return [ok(id, `it connects to the other hosts from ${host.address}`)];
  }

  const sources = [...new Set(wrong.map(({ source }) => source))];
  const peerNames = wrong.map(({ peer }) => peer.name).join(", ");
  const what =
    `it connects to ${peerNames} from ${sources.join(" and ")}, ` +
    `not from its address ${host.address}`;
  const why = "etcd accepts a peer only from the address in the peer's certificate";
  // Suggest changing the host's address in the settings only if the host has no etcd member yet. An
  // existing member can change its address only while its peers respond.
  const hasMember = facts.get("certificate") !== undefined;
  if (!hasMember && sources.length === 1 && wrong.length === peers.length) {
    return [
      problem(id, what, {
        why,
        fix: `set the address of ${host.name} in dockernet:hosts to ${sources[0]}`,
      }),
    ];
  }
  const misled = wrong.map(({ peer }) => peer);
  return [sourceRouteFinding(host, misled, { what, why })];
}
