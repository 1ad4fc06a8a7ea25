import {
  type Chain,
  type Firewall,
  type PacketProperties,
  reachableRulesIn,
} from "../../../components/host/index.ts";
import type { Flow, NatTranslation } from "./path.ts";

export const packetsOf = ({ protocol, source, destination, port }: Flow): PacketProperties => ({
  protocol: [protocol],
  source: source === undefined ? undefined : [source],
  destination: [destination],
  port: port === undefined ? undefined : [String(port)],
});

const TARGETS = {
  prerouting: ["DNAT", "REDIRECT"],
  output: ["DNAT", "REDIRECT"],
  postrouting: ["MASQUERADE", "SNAT"],
};

/** The netfilter hook priorities of the nat table of iptables. */
export const DNAT_PRIORITY = -100;
const SNAT_PRIORITY = 100;

const priorityOf = ({ hook, prio }: Chain): number =>
  prio ?? (hook === "postrouting" ? SNAT_PRIORITY : DNAT_PRIORITY);

/** The kernel puts a new chain before the existing chains of the same priority. */
const newerFirst = (a: Chain, b: Chain): number =>
  a.place === undefined || b.place === undefined ? 0 : b.place - a.place;

/**
 * Returns the first NAT rule that matches a packet at a netfilter hook. Skips rules whose
 * conditions cannot be evaluated.
 */
export function translationAt(
  firewall: Firewall | undefined,
  hook: keyof typeof TARGETS,
  packets: PacketProperties,
): NatTranslation | undefined {
  if (!firewall) return undefined;
  const rule = firewall.chains
    .filter((chain) => chain.hook === hook)
    .sort((a, b) => priorityOf(a) - priorityOf(b) || newerFirst(a, b))
    .flatMap((chain) => [...reachableRulesIn(firewall, chain, packets).rules])
    .find(({ target, isExact }) => isExact && TARGETS[hook].includes(target));
  if (!rule) return undefined;
  const [, address, port] =
    / (?:--to-\w+|(?:[ds]nat|redirect) to) (\d+\.[\d.]+)?:?(\d+)?/.exec(rule.text) ?? [];
  return {
    firewall,
    hook,
    packets,
    rule,
    address,
    port: port === undefined ? undefined : Number(port),
  };
}
