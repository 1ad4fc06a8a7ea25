import { type Shell, sh } from "../shell.ts";
import type { Chain } from "./rules.ts";

// nft joins its arguments and parses them again, so the shell's quotes do not protect a name such as `a; flush ruleset`. Its own
// syntax cannot quote a table or a chain; its JSON can (libnftables-json(5)).

const IDENTIFIER = /^[a-z_.][\w./-]*$/i;

interface Place {
  readonly family: string;
  readonly table: string;
  readonly chain: string;
}

function placeOf(familyAndTable: string, chain: string): Place {
  const [family = "", ...name] = familyAndTable.split(" ");
  return { family, table: name.join(" "), chain };
}

function command({ family, table, chain }: Place, verb: Shell, rest: Shell, inJson: object): Shell {
  return IDENTIFIER.test(table) && IDENTIFIER.test(chain)
    ? sh`nft ${verb} ${family} ${table} ${chain} ${rest}`
    : sh`nft -j ${JSON.stringify({ nftables: [inJson] })}`;
}

export function nftDeleteRule(table: string, chain: string, handle: number): Shell {
  const place = placeOf(table, chain);
  return command(place, sh`delete rule`, sh`handle ${handle}`, { delete: { rule: { ...place, handle } } });
}

export function nftAcceptByPolicy({ table, name, type, hook, prio }: Chain): Shell {
  const place = placeOf(table, name);
  // In JSON, nft ignores a policy that comes without the type, the hook and the priority.
  const chain = { family: place.family, table: place.table, name, type, hook, prio, policy: "accept" };
  return command(place, sh`chain`, sh`'{ policy accept; }'`, { add: { chain } });
}

/** Such as `tcp dport 80` or `ct state established`. */
export type NftMatch = readonly [protocol: string, field: string, value: string | number];

const matchInJson = ([protocol, field, right]: NftMatch): object => ({
  match:
    protocol === "ct"
      ? { op: "in", left: { ct: { key: field } }, right }
      : { op: "==", left: { payload: { protocol, field } }, right },
});

export function nftAccept(table: string, chain: string, matches: readonly NftMatch[]): Shell {
  const place = placeOf(table, chain);
  const expr = [...matches.map(matchInJson), { accept: null }];
  return command(place, sh`insert rule`, sh`${matches} accept`, { insert: { rule: { ...place, expr } } });
}
