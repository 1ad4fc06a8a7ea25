import {
  type Firewall,
  type PacketProperties,
  type Rule,
  reachableRulesIn,
} from "../../../components/host/index.ts";
import type { Flow } from "./path.ts";

export const packetsOf = ({ protocol, source, destination, port }: Flow): PacketProperties => ({
  protocol: [protocol],
  source: source === undefined ? undefined : [source],
  destination: [destination],
  port: port === undefined ? undefined : [String(port)],
});

export interface NatTranslation {
  readonly rule: Rule;
  /**
   * The address that the NAT rule translates to. Undefined for MASQUERADE and REDIRECT, which use
   * the interface's address.
   */
  readonly address: string | undefined;
  readonly port: number | undefined;
}

const TARGETS = {
  prerouting: ["DNAT", "REDIRECT"],
  output: ["DNAT", "REDIRECT"],
  postrouting: ["MASQUERADE", "SNAT"],
};

/**
 * Returns the first NAT rule that matches a packet at a netfilter hook. Skips rules whose
 * conditions cannot be evaluated.
 */
export function translationAt(
  firewall: Firewall | undefined,
  hook: keyof typeof TARGETS,
  packets: PacketProperties,
): NatTranslation | undefined {
  const rule = firewall?.chains
    .filter((chain) => chain.hook === hook)
    .flatMap((chain) => [...reachableRulesIn(firewall, chain, packets).rules])
    .find(({ target, isExact }) => isExact && TARGETS[hook].includes(target));
  if (!rule) return undefined;
  const [, address, port] = / (?:--to-\w+|[ds]nat to) (\d+\.[\d.]+)?:?(\d+)?/.exec(rule.text) ?? [];
  return { rule, address, port: port === undefined ? undefined : Number(port) };
}
