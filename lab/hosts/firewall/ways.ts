import { overlap, parseCidr } from "../../../components/lib/cidr.ts";
import type { Chain, Condition, Firewall, Rule } from "./rules.ts";

/** A rule, and the rules that lead to it from the chain where packets enter. */
export interface RulePath {
  readonly hook: string;
  readonly base: Chain;
  readonly rule: Rule;
  /** The rules whose jumps lead to it. */
  readonly trail: readonly Rule[];
  /** Conditions of all these rules. */
  readonly conditions: readonly Condition[];
}

/** Returns the paths of packets through the rules, in the order of the rules. */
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
      return [
        { hook, base, rule, trail, conditions },
        ...(isJump ? walk(base, hook, rule.target, deeper, conditions) : []),
      ];
    });
  return chains.flatMap((base) =>
    base.hook === undefined ? [] : walk(base, base.hook, base.name, [], []),
  );
}

/** Known properties of packets. A condition on an unknown property may hold. */
export interface PacketProperties {
  /** Source addresses or subnets. */
  readonly source?: readonly string[] | undefined;
  readonly destination?: readonly string[] | undefined;
  /** What the destination is to this host: `local`, `unicast`, `broadcast`. */
  readonly destinationType?: readonly string[] | undefined;
  readonly sourceType?: readonly string[] | undefined;
  /**
   * A packet may be in several states, such as `new dnat`.
   * @default - `new`: they open a connection
   */
  readonly state?: readonly string[] | undefined;
  /** Interfaces by which they enter. */
  readonly in?: readonly string[] | undefined;
  readonly out?: readonly string[] | undefined;
  /**
   * Which of these interfaces are bridges of the engine, which drops packets from one of them to
   * another, and never those that leave by another interface.
   * @default - all of them
   */
  readonly bridges?: readonly string[] | undefined;
  readonly protocol?: readonly string[] | undefined;
  /** Destination ports. */
  readonly port?: readonly string[] | undefined;
  /** Those of their connections before NAT. */
  readonly originalPort?: readonly string[] | undefined;
  /** `original` or `reply`. */
  readonly direction?: readonly string[] | undefined;
}

/**
 * Returns the packets of a connection between these addresses, in both directions, by these bridges
 * and other interfaces.
 */
export const between = (
  addresses: readonly string[],
  bridges: readonly string[],
  others: readonly string[] = [],
): PacketProperties => {
  const interfaces = [...bridges, ...others];
  return { source: addresses, destination: addresses, in: interfaces, out: interfaces, bridges };
};

/** Restricts packets to those that enter and leave by the engine's bridges, if these are known. */
export const onBridges = ({ bridges, ...packets }: PacketProperties): PacketProperties => ({
  ...packets,
  in: packets.in && (bridges ?? packets.in),
  out: packets.out && (bridges ?? packets.out),
});

/** Whether conditions may hold for some of the packets. */
export const mayHold = (conditions: readonly Condition[], packets: PacketProperties): boolean =>
  conditions.every(({ of, not, values }) => {
    const known = of === "state" ? (packets.state ?? ["new"]) : packets[of];
    return (
      known === undefined ||
      known.some((each) => not !== values.some((value) => fits(of, value, each)))
    );
  });

/** Whether conditions hold for all of the packets. */
export const mustHold = (conditions: readonly Condition[], packets: PacketProperties): boolean =>
  conditions.every(({ of, not, values }) => {
    const known = of === "state" ? (packets.state ?? ["new"]) : packets[of];
    const holds = (each: string) =>
      not
        ? !values.some((value) => fits(of, value, each))
        : values.some((value) => covers(of, value, each));
    return known !== undefined && known.length > 0 && known.every(holds);
  });

/** As {@link fits}, but false for a part of a subnet, and for a value that cannot be read. */
function covers(of: Condition["of"], value: string, known: string): boolean {
  if (of === "port") return /^\d/.test(value) && fits(of, value, known);
  if (of !== "source" && of !== "destination") return fits(of, value, known);
  const prefix = (block: string) => Number(block.split("/")[1] ?? 32);
  return /^[\d.]+(\/\d+)?$/.test(value) && prefix(value) <= prefix(known) && fits(of, value, known);
}

function fits(of: Condition["of"], value: string, known: string): boolean {
  if (of === "source" || of === "destination") return sharesAddress(value, known);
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

/** Whether two subnets overlap; true if one cannot be parsed. */
function sharesAddress(a: string, b: string): boolean {
  const [one, other] = [a, b].map((each) => (each.includes("/") ? each : `${each}/32`)) as [
    string,
    string,
  ];
  try {
    return parseCidr(one) && overlap(one, other);
  } catch {
    return true;
  }
}
