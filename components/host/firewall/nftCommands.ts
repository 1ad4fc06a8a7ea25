import { type Shell, sh } from "../../internal/util/shell.ts";

// nft joins its arguments and parses them again, so shell quoting does not protect against a table
// or chain name such as `a; flush ruleset`. nft's normal syntax cannot quote these names, so
// commands with unusual names use nft's JSON syntax instead (libnftables-json(5)).

const IDENTIFIER = /^[a-z_.][\w./-]*$/i;

interface ChainAddress {
  readonly family: string;
  readonly table: string;
  readonly chain: string;
}

function placeOf(familyAndTable: string, chain: string): ChainAddress {
  const [family = "", ...name] = familyAndTable.split(" ");
  return { family, table: name.join(" "), chain };
}

function command(
  { family, table, chain }: ChainAddress,
  verb: Shell,
  rest: Shell,
  inJson: object,
): Shell {
  return IDENTIFIER.test(table) && IDENTIFIER.test(chain)
    ? sh`nft ${verb} ${family} ${table} ${chain} ${rest}`
    : sh`nft -j ${JSON.stringify({ nftables: [inJson] })}`;
}

export function nftDeleteRule(table: string, chain: string, handle: number): Shell {
  const place = placeOf(table, chain);
  return command(place, sh`delete rule`, sh`handle ${handle}`, {
    delete: { rule: { ...place, handle } },
  });
}

/** One match condition of an nftables rule, such as `tcp dport 80` or `ct state established`. */
export type NftMatch = readonly [protocol: string, field: string, value: string | number];

function matchInJson([protocol, field, right]: NftMatch): object {
  if (protocol === "ct")
    return { match: { op: "in", left: { ct: { key: field } }, right: String(right).split(",") } };
  const left = protocol === "meta" ? { meta: { key: field } } : { payload: { protocol, field } };
  return { match: { op: "==", left, right } };
}

/**
 * Returns the nft command that adds an accept rule to a chain. The verb `insert` puts the rule
 * first in the chain, and `add` puts the rule last.
 */
export function nftAccept(
  table: string,
  chain: string,
  matches: readonly NftMatch[],
  verb: "insert" | "add",
): Shell {
  const place = placeOf(table, chain);
  const expr = [...matches.map(matchInJson), { accept: null }];
  // Quote interface names, because an interface may have the same name as an nft keyword.
  const words = matches.map(([protocol, field, value]) => [
    protocol,
    field,
    protocol === "meta" ? `"${value}"` : value,
  ]);
  return command(place, sh`${verb} rule`, sh`${words} accept`, {
    [verb]: { rule: { ...place, expr } },
  });
}
