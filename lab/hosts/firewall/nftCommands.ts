import { type Shell, sh } from "../shell.ts";

// nft joins its arguments and parses them again, so the shell's quotes do not protect a name such
// as `a; flush ruleset`. Its own syntax cannot quote a table or a chain; its JSON can
// (libnftables-json(5)).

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

/** Such as `tcp dport 80` or `ct state established`. */
export type NftMatch = readonly [protocol: string, field: string, value: string | number];

function matchInJson([protocol, field, right]: NftMatch): object {
  if (protocol === "ct")
    return { match: { op: "in", left: { ct: { key: field } }, right: String(right).split(",") } };
  return {
    match: {
      op: "==",
      left: protocol === "meta" ? { meta: { key: field } } : { payload: { protocol, field } },
      right,
    },
  };
}

/** `insert` puts the rule first, and `add` last. */
export function nftAccept(
  table: string,
  chain: string,
  matches: readonly NftMatch[],
  verb: "insert" | "add",
): Shell {
  const place = placeOf(table, chain);
  const expr = [...matches.map(matchInJson), { accept: null }];
  // An interface may be named like a keyword.
  const words = matches.map(([protocol, field, value]) => [
    protocol,
    field,
    protocol === "meta" ? `"${value}"` : value,
  ]);
  return command(place, sh`${verb} rule`, sh`${words} accept`, {
    [verb]: { rule: { ...place, expr } },
  });
}
