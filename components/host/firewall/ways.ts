import { parseCidr } from "../../internal/util/cidr.ts";
import type { Chain, Condition, Firewall, Rule } from "./rules.ts";

/** A firewall rule, together with the jumps that lead a packet to the rule from a base chain. */
export interface RulePath {
  readonly hook: string;
  readonly base: Chain;
  readonly rule: Rule;
  /** The jump rules that lead from the base chain to `rule`, in order. */
  readonly trail: readonly Rule[];
  /** The combined match conditions of the rule and of every jump rule that leads to the rule. */
  readonly conditions: readonly Condition[];
}

/**
 * Returns every path from a base chain to a firewall rule, in the order in which the kernel
 * evaluates the rules.
 */
export function rulePathsIn({ chains, rules }: Firewall): RulePath[] {
  const keyOf = ({ backend, table }: Rule | Chain, name: string) => `${backend} ${table} ${name}`;
  const byChain = new Map<string, Rule[]>();
  for (const rule of rules) {
    const key = keyOf(rule, rule.chain);
    byChain.set(key, [...(byChain.get(key) ?? []), rule]);
  }
  const walk = (
    base: Chain,
    hook: string,
    name: string,
    trail: readonly Rule[],
    before: readonly Condition[],
  ): RulePath[] =>
    (byChain.get(keyOf(base, name)) ?? []).flatMap((rule) => {
      const conditions = [...before, ...rule.conditions];
      const deeper = [...trail, rule];
      const isJump = byChain.has(keyOf(rule, rule.target)) && !trail.includes(rule);
      const path = { hook, base, rule, trail, conditions };
      if (!isJump) return [path];
      return [path, ...walk(base, hook, rule.target, deeper, conditions)];
    });
  return chains.flatMap((base) =>
    base.hook === undefined ? [] : walk(base, base.hook, base.name, [], []),
  );
}

/**
 * What is known about a set of packets that is traced through a firewall. If a property is
 * undefined, any rule condition on that property is assumed to possibly match.
 */
export interface PacketProperties {
  /** The packets' source addresses or subnets. */
  readonly source?: readonly string[] | undefined;
  readonly destination?: readonly string[] | undefined;
  /**
   * The type of the destination address as this host sees it: `local`, `unicast` or `broadcast`.
   */
  readonly destinationType?: readonly string[] | undefined;
  /** `in` if the packets arrive on the interface that has their destination address, else `other`. */
  readonly destinationInterface?: readonly string[] | undefined;
  readonly sourceType?: readonly string[] | undefined;
  /**
   * The packets' connection tracking states. One entry can hold several states, such as `new dnat`.
   * @default - `new`: the packets open a connection
   */
  readonly state?: readonly string[] | undefined;
  /** The interfaces on which the packets arrive. */
  readonly in?: readonly string[] | undefined;
  readonly out?: readonly string[] | undefined;
  /**
   * The packets' incoming and outgoing interfaces that are Docker bridges. Docker's firewall rules
   * drop packets from one Docker bridge to another, but never packets that leave by any other
   * interface.
   * @default - all interfaces in `in` and `out`
   */
  readonly bridges?: readonly string[] | undefined;
  readonly protocol?: readonly string[] | undefined;
  /** The packets' destination ports. */
  readonly port?: readonly string[] | undefined;
  /** The destination addresses of the packets' connections before NAT rewrote the addresses. */
  readonly originalDestination?: readonly string[] | undefined;
  /** `bridged` if the packets pass between two ports of one bridge, else `routed`. */
  readonly forwarding?: readonly string[] | undefined;
  /** The destination ports of the packets' connections before NAT rewrote the ports. */
  readonly originalPort?: readonly string[] | undefined;
  /** The packets' direction within their connection: `original` or `reply`. */
  readonly direction?: readonly string[] | undefined;
}

/**
 * Returns the properties that firewall rules can match on for packets that travel in either
 * direction between the given addresses, through the given Docker bridges.
 */
export const packetsBetween = (
  addresses: readonly string[],
  bridges: readonly string[],
): PacketProperties => ({
  source: addresses,
  destination: addresses,
  in: bridges,
  out: bridges,
  bridges,
});

/**
 * Narrows a set of packets that is traced through a firewall to the packets that enter and leave
 * through Docker bridges. Has no effect if the set does not list its bridges.
 */
export const onBridges = ({ bridges, ...packets }: PacketProperties): PacketProperties => ({
  ...packets,
  in: packets.in && (bridges ?? packets.in),
  out: packets.out && (bridges ?? packets.out),
});

/** True if at least some of the packets may satisfy all of a firewall rule's conditions. */
export const mayHold = (conditions: readonly Condition[], packets: PacketProperties): boolean =>
  conditions.every(({ of, not, values }) => {
    const known = of === "state" ? (packets.state ?? ["new"]) : packets[of];
    return (
      known === undefined ||
      known.some((each) => not !== values.some((value) => fits(of, value, each)))
    );
  });

/** True if all of the packets are certain to satisfy all of a firewall rule's conditions. */
export const mustHold = (conditions: readonly Condition[], packets: PacketProperties): boolean =>
  conditions.every(({ of, not, values }) => {
    const known = of === "state" ? (packets.state ?? ["new"]) : packets[of];
    const holds = (each: string) =>
      not
        ? !values.some((value) => fits(of, value, each))
        : values.some((value) => covers(of, value, each));
    return known !== undefined && known.length > 0 && known.every(holds);
  });

const ADDRESSES: readonly Condition["of"][] = ["source", "destination", "originalDestination"];

/**
 * True if a rule's value matches every packet with the `known` value. Unlike {@link fits}, returns
 * false if the rule covers only part of a subnet or if the rule's value cannot be parsed.
 */
function covers(of: Condition["of"], value: string, known: string): boolean {
  if (of === "port") return /^\d/.test(value) && fits(of, value, known);
  if (!ADDRESSES.includes(of)) return fits(of, value, known);
  const whole = spanOf(value);
  const part = spanOf(known);
  return (
    whole !== undefined &&
    part !== undefined &&
    whole.first <= part.first &&
    part.last <= whole.last
  );
}

function fits(of: Condition["of"], value: string, known: string): boolean {
  if (ADDRESSES.includes(of)) return sharesAddress(value, known);
  if (of === "in" || of === "out")
    return /[+*]$/.test(value) ? known.startsWith(value.slice(0, -1)) : value === known;
  if (of === "state") return known.split(" ").includes(value.toLowerCase());
  if (of === "port" || of === "originalPort") {
    const [first, last = first] = value.split(/[:-]/).map(Number);
    return (
      first === undefined ||
      Number.isNaN(first) ||
      (Number(known) >= first && Number(known) <= Number(last))
    );
  }
  return value.toLowerCase() === known.toLowerCase();
}

/** True if two sets of addresses overlap, or if either of the two cannot be parsed. */
function sharesAddress(a: string, b: string): boolean {
  const one = spanOf(a);
  const other = spanOf(b);
  return !one || !other || (one.first <= other.last && other.first <= one.last);
}

/** Parses an address, a subnet, or a range such as `10.0.0.1-10.0.0.9`. */
function spanOf(text: string): { readonly first: bigint; readonly last: bigint } | undefined {
  const [low = "", high = low] = text.split("-");
  const blockOf = (address: string) => parseCidr(address.includes("/") ? address : `${address}/32`);
  try {
    return {
      first: blockOf(low).startAddress().bigInt(),
      last: blockOf(high).endAddress().bigInt(),
    };
  } catch {
    return undefined;
  }
}

export function packetsTo(port: string, source: string, destination: string): PacketProperties {
  const [protocol = "", number = ""] = port.split("/");
  return { protocol: [protocol], port: [number], source: [source], destination: [destination] };
}
