import * as z from "zod";
import { nftDeleteRule } from "./nftCommands.ts";
import type { Chain, Condition, Rule } from "./rules.ts";

const Named = z.object({ family: z.string(), table: z.string(), name: z.string() });
const Expression = z.record(z.string(), z.unknown());
const Listed = z.object({
  chain: Named.extend({
    hook: z.string().optional(),
    policy: z.string().optional(),
    prio: z.number().optional(),
  }).optional(),
  set: Named.extend({ elem: z.array(z.unknown()).optional() }).optional(),
  map: Named.extend({ elem: z.array(z.unknown()).optional() }).optional(),
  rule: z
    .object({
      family: z.string(),
      table: z.string(),
      chain: z.string(),
      handle: z.int(),
      expr: z.array(Expression),
    })
    .optional(),
});
const Counter = z.object({ packets: z.number() });
const Printed = z.object({ nftables: z.array(Listed).default([]) });

/** The nftables address families that never see IPv4 packets, and are therefore ignored. */
const NON_IPV4_FAMILIES = ["ip6", "arp"];
const IPV6_ONLY = / (meta nfproto ipv6|ip6 \w+ (?!!=)|icmpv6 )/;
/** The nftables statements that end a packet's path through a chain or change the packet. */
const VERDICTS = [
  "accept",
  "drop",
  "reject",
  "return",
  "masquerade",
  "snat",
  "dnat",
  "redirect",
  "notrack",
];

type Sets = ReadonlyMap<string, readonly unknown[]>;

/** One rule as nft lists the rule. */
export interface NativeRule {
  readonly table: string;
  readonly chain: string;
  /** A rule for each verdict. */
  readonly branches: readonly Rule[];
  /** True if iptables-save would silently drop or change a part of the rule. */
  readonly isBeyondIptables: boolean;
}

/** Parses the output of `nft -j list ruleset` (libnftables-json(5)) into chains and rules. */
export function readNftables(json: string): {
  readonly chains: Chain[];
  readonly rules: NativeRule[];
} {
  const tableOf = ({ family, table }: { readonly family: string; readonly table: string }) =>
    `${family} ${table}`;
  const backend = "nftables" as const;
  const listed = Printed.parse(JSON.parse(json)).nftables;
  const sets = new Map<string, readonly unknown[]>();
  for (const { set, map } of listed) {
    for (const each of [set, map]) {
      if (each) sets.set(`${tableOf(each)} @${each.name}`, each.elem ?? []);
    }
  }
  const wanted = ({ family }: { readonly family: string }) => !NON_IPV4_FAMILIES.includes(family);
  const chains = listed.flatMap(({ chain }): Chain[] => {
    if (!chain || !wanted(chain)) return [];
    const { name, hook, prio, policy } = chain;
    return [{ backend, table: tableOf(chain), name, hook, prio, policy: policy?.toUpperCase() }];
  });
  const rules = listed.flatMap(({ rule }): NativeRule[] => {
    if (!rule || !wanted(rule)) return [];
    const table = tableOf(rule);
    const text = [rule.chain, ...rule.expr.map(formatNft)].join(" ");
    const removal = nftDeleteRule(table, rule.chain, rule.handle);
    if (IPV6_ONLY.test(text)) return [];
    const isExact = rule.expr.every((each) =>
      "match" in each
        ? conditionOf(each.match, table, sets).length > 0
        : !("limit" in each || "quota" in each || "xt" in each),
    );
    const counter = Counter.safeParse(rule.expr.find((each) => "counter" in each)?.counter).data;
    const verdicts = branches(rule.expr, table, sets).map((branch) => ({
      backend,
      table,
      chain: rule.chain,
      text,
      program: backend,
      removal,
      isExact,
      ...counter,
      ...branch,
    }));
    const isBeyondIptables = rule.expr.some(isNativeOnly);
    return [{ table, chain: rule.chain, branches: verdicts, isBeyondIptables }];
  });
  return { chains, rules };
}

/**
 * Splits an nftables rule into one branch per possible verdict. A rule with a verdict map (vmap)
 * has several branches, and any other rule has one.
 */
function branches(expr: readonly z.infer<typeof Expression>[], table: string, sets: Sets) {
  const conditions = expr.flatMap(({ match }) => conditionOf(match, table, sets));
  const dispatch = z
    .object({ key: z.unknown(), data: z.unknown() })
    .safeParse(expr.find((each) => "vmap" in each)?.vmap);
  if (!dispatch.success)
    return [{ conditions, target: expr.map(targetOf).find((each) => each !== "") ?? "" }];
  const { key, data } = dispatch.data;
  return elements(data, table, sets).flatMap((pair) => {
    if (!Array.isArray(pair)) return [];
    const entryConditions = conditionOf({ op: "==", left: key, right: pair[0] }, table, sets);
    const target = targetOf(Expression.parse(pair[1]));
    const doubt = entryConditions.length === 0 && { isExact: false };
    return [{ conditions: [...conditions, ...entryConditions], target, ...doubt }];
  });
}

/**
 * Converts an nftables expression to an iptables-style target: an uppercase verdict such as `DROP`,
 * the name of the chain to jump to, or an empty string if the expression has no verdict.
 */
function targetOf(expression: z.infer<typeof Expression>): string {
  const to = z.object({ target: z.string() }).safeParse(expression.jump ?? expression.goto);
  if (to.success) return to.data.target;
  const extension = z
    .object({ type: z.literal("target"), name: z.string() })
    .safeParse(expression.xt);
  if (extension.success) return extension.data.name;
  return VERDICTS.find((verdict) => verdict in expression)?.toUpperCase() ?? "";
}

const Match = z.object({ op: z.string(), left: Expression, right: z.unknown() });
const EQUALITIES = ["==", "!=", "in"];

/** True for a verdict map, a set, and a range or comparison of anything but ports. */
function isNativeOnly(expression: z.infer<typeof Expression>): boolean {
  if ("vmap" in expression) return true;
  const { data } = Match.safeParse(expression.match);
  if (!data) return false;
  const { op, left, right } = data;
  const [kind] = Object.keys(Expression.safeParse(right).data ?? {});
  if (kind === "set" || formatNft(right).startsWith("@")) return true;
  return (kind === "range" || !EQUALITIES.includes(op)) && !formatNft(left).endsWith("port");
}

const KEYS: Readonly<Record<string, Condition["of"]>> = {
  "meta iifname": "in",
  "meta iif": "in",
  "meta oifname": "out",
  "meta oif": "out",
  "meta l4proto": "protocol",
  "ip protocol": "protocol",
  "ip saddr": "source",
  "ip daddr": "destination",
  "fib saddr type": "sourceType",
  "fib daddr type": "destinationType",
  "tcp dport": "port",
  "udp dport": "port",
  "th dport": "port",
  "ct state": "state",
};

function conditionOf(match: unknown, table: string, sets: Sets): Condition[] {
  const { data } = Match.safeParse(match);
  const key = data ? formatNft(data.left) : "";
  // firewalld accepts traffic to published ports with `ct status dnat`. iptables treats DNAT as a
  // connection state, so convert the match to a state condition.
  const of = key === "ct status" && data?.right === "dnat" ? "state" : KEYS[key];
  if (!data || of === undefined || !EQUALITIES.includes(data.op)) return [];
  const not = data.op === "!=";
  const values = elements(data.right, table, sets).map(formatNft);
  const protocol = /^(tcp|udp) dport$/.exec(key)?.[1];
  const condition: Condition = { of, not, values };
  if (protocol === undefined) return [condition];
  return [{ of: "protocol", not: false, values: [protocol] }, condition];
}

/**
 * Returns the values that an nftables match compares against: a single value, or the elements of an
 * anonymous or named set.
 */
function elements(value: unknown, table: string, sets: Sets): readonly unknown[] {
  if (typeof value === "string" && value.startsWith("@"))
    return sets.get(`${table} ${value}`) ?? [];
  if (Array.isArray(value)) return value;
  if (typeof value === "object" && value !== null && "set" in value && Array.isArray(value.set))
    return value.set;
  return [value];
}

/**
 * Formats a part of an nftables JSON rule as text, approximately as nft(8) would print the part.
 */
function formatNft(part: unknown): string {
  if (typeof part === "string" || typeof part === "number") return String(part);
  if (Array.isArray(part)) return part.map(formatNft).join(", ");
  const [firstEntry] = Object.entries((part ?? {}) as Record<string, unknown>);
  const [kind, value] = firstEntry ?? ["", undefined];
  const isObject = typeof value === "object" && value !== null;
  const fields = (isObject ? value : {}) as Record<string, unknown>;
  switch (kind) {
    case "match":
      return [fields.left, fields.op === "==" || fields.op === "in" ? "" : fields.op, fields.right]
        .map(formatNft)
        .filter(Boolean)
        .join(" ");
    case "meta":
    case "ct":
      return `${kind} ${formatNft(fields.key)}`;
    case "payload":
      return `${formatNft(fields.protocol)} ${formatNft(fields.field)}`;
    case "prefix":
      return `${formatNft(fields.addr)}/${formatNft(fields.len)}`;
    case "range":
      return Array.isArray(value) ? value.map(formatNft).join("-") : "";
    case "set":
      return `{ ${formatNft(value)} }`;
    case "concat":
      return Array.isArray(value) ? value.map(formatNft).join(" . ") : "";
    case "elem":
      return formatNft(fields.val);
    case "fib":
      return `fib ${formatNft(fields.flags)} ${formatNft(fields.result)}`;
    case "vmap":
      return `${formatNft(fields.key)} vmap ${formatNft(fields.data)}`;
    case "jump":
    case "goto":
      return `${kind} ${formatNft(fields.target)}`;
    case "mangle":
      return `${formatNft(fields.key)} set ${formatNft(fields.value)}`;
    case "tcp option":
      return `${kind} ${formatNft(fields.name)} ${formatNft(fields.field)}`;
    case "xt":
      return formatNft(fields.name);
    case "dnat":
    case "snat": {
      const address = [fields.addr, fields.port].map(formatNft).filter(Boolean).join(":");
      return `${kind} to ${address}`;
    }
    case "redirect":
      return fields.port === undefined ? kind : `${kind} to :${formatNft(fields.port)}`;
    default:
      return kind;
  }
}
