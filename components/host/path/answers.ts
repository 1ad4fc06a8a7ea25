import type { Facts } from "../../internal/shell/facts.ts";

export const PEERS_SCRIPT = new URL("peers.sh", import.meta.url);

/** Returns what peers.sh has printed about a peer, by key, such as `source`, `whole` or `tcp/2377`. */
export const answersAbout = (answers: Facts, address: string): ReadonlyMap<string, string> =>
  new Map(answers.all(address).map((line) => line.split(" ") as [string, string]));
