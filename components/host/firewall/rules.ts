import type { Shell } from "../../internal/util/shell.ts";

/**
 * Where a firewall rule is stored: in the `nft` or `legacy` backend of iptables(8), or natively in
 * `nftables`.
 */
export type Backend = "nft" | "legacy" | "nftables";

export interface Condition {
  readonly of:
    | "source"
    | "sourceType"
    | "destination"
    | "destinationType"
    | "destinationInterface"
    | "in"
    | "out"
    | "protocol"
    | "port"
    | "originalDestination"
    | "originalPort"
    | "forwarding"
    | "direction"
    | "state";
  /** True if the condition is negated, so the packet must match none of the values. */
  readonly not: boolean;
  readonly values: readonly string[];
}

export interface Rule {
  readonly backend: Backend;
  /**
   * The rule's table: `filter`, `nat` or `raw` for iptables, or the family and name for nftables,
   * such as `ip docker-bridges`.
   */
  readonly table: string;
  readonly chain: string;
  /** The rule as text: `-A CHAIN …` for iptables, `CHAIN …` for nftables. */
  readonly text: string;
  /**
   * The rule's match conditions that the parser understands. Unsupported conditions are omitted.
   */
  readonly conditions: readonly Condition[];
  /** True if `conditions` is complete, meaning that the rule has no unsupported conditions. */
  readonly isExact: boolean;
  /**
   * The rule's verdict in uppercase, or the chain that the rule jumps to. Empty if the packet
   * simply continues with the next rule.
   */
  readonly target: string;
  /**
   * The name of the firewall program to show in messages about the rule, such as `iptables`,
   * `iptables-legacy` or `nftables`.
   */
  readonly program: string;
  readonly removal: Shell;
  /**
   * The number of packets that the rule has matched. Undefined for an nftables rule without a
   * counter.
   */
  readonly packets?: number;
}

export interface Chain {
  readonly backend: Backend;
  readonly table: string;
  readonly name: string;
  /**
   * The netfilter hook at which packets enter the chain, such as `forward` or `postrouting`.
   * Undefined for a chain that packets reach only through jumps from other rules.
   */
  readonly hook: string | undefined;
  /** The chain's default verdict for packets that no rule decides on: `ACCEPT` or `DROP`. */
  readonly policy: string | undefined;
  /** The chain's hook priority. Set only for an nftables chain that is attached to a hook. */
  readonly prio?: number | undefined;
  /**
   * The chain's place in nft's list, which has older tables first. Undefined if nft does not list
   * the chain.
   */
  readonly place?: number | undefined;
  /**
   * The number of packets that the chain's default policy has been applied to. Only iptables counts
   * these packets.
   */
  readonly packets?: number;
}

export interface Firewall {
  readonly chains: readonly Chain[];
  readonly rules: readonly Rule[];
  /**
   * True if native nftables rules are included. False if the `nft` command is missing or failed, in
   * which case the host may have more rules than are listed.
   */
  readonly hasNftables: boolean;
}
