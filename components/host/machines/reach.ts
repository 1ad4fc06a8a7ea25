import { readFacts } from "../../internal/shell/facts.ts";
import { readScript } from "../../internal/shell/scriptText.ts";
import { quote } from "../../internal/util/quote.ts";

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** What one host gets for a TCP connection to another. A machine that refuses is running. */
export type Reach = "open" | "refused" | "silent" | "unclear";

const REACH = readScript(new URL("reach.sh", import.meta.url));

export function reachScript(endpoints: readonly Endpoint[]): string {
  const words = endpoints.flatMap(({ address, port }) => [address, String(port)]);
  return `${REACH}\nreach ${words.map(quote).join(" ")}`;
}

/** Reads the result for one endpoint from the output of {@link reachScript}. */
export function reachIn(printed: string, { address, port }: Endpoint): Reach {
  const result = readFacts(printed).get(`${address}:${port}`);
  return result === "open" || result === "refused" || result === "silent" ? result : "unclear";
}
