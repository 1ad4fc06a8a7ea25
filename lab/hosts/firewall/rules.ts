import type { Shell } from "../shell.ts";

/** Where a rule is stored: a backend of iptables(8), or nftables itself. */
export type Backend = "nft" | "legacy" | "nftables";

export interface Condition {
  readonly of:
    | "source"
    | "sourceType"
    | "destination"
    | "destinationType"
    | "in"
    | "out"
    | "protocol"
    | "port"
    | "originalPort"
    | "direction"
    | "state";
  /** Whether the packet must match none of the values. */
  readonly not: boolean;
  readonly values: readonly string[];
}

export interface Rule {
  readonly backend: Backend;
  /** `filter`, `nat`, `raw`; for nftables, family and name: `ip docker-bridges`. */
  readonly table: string;
  readonly chain: string;
  /** In its program's syntax: `-A CHAIN …` for iptables, `CHAIN …` for nftables. */
  readonly text: string;
  /** Its known conditions; other kinds are omitted. */
  readonly conditions: readonly Condition[];
  /** Whether it has no other conditions. */
  readonly isExact: boolean;
  /**
   * Verdict in capitals, or the chain to go to; empty if the packet continues with the next rule.
   */
  readonly target: string;
  /** What people call it by: `iptables`, `iptables-legacy`, `nftables`. */
  readonly program: string;
  readonly removal: Shell;
  /** How many packets it has matched. In nftables a counter is optional. */
  readonly packets?: number;
}

export interface Chain {
  readonly backend: Backend;
  readonly table: string;
  readonly name: string;
  /**
   * Hook where packets enter it: `forward`, `postrouting`; undefined for a chain that only rules
   * lead to.
   */
  readonly hook: string | undefined;
  /** Verdict for packets that no rule decides on: `ACCEPT` or `DROP`. */
  readonly policy: string | undefined;
  /** The priority of an nftables chain that has a hook. */
  readonly prio?: number | undefined;
  /** How many packets its policy has decided on; only iptables counts them. */
  readonly packets?: number;
}

export interface Firewall {
  readonly chains: readonly Chain[];
  readonly rules: readonly Rule[];
  /**
   * Whether native nftables rules are included; they cannot be listed without the command nft, or
   * if it fails.
   */
  readonly hasNftables: boolean;
}
