import { ProbeError } from "../../hosts/probeError.ts";
import type { Resolver } from "../../hosts/resolver.ts";
import type { ProbeAnswer } from "./probes.ts";

export const MAX_DOMAINS = 32;
/** Each query costs several processes. */
export const NAMES_AT_ONCE = 4;

const fitsDns = (name: string): boolean =>
  name.length <= 254 && /^([^.]{1,63}\.)*[^.]{0,63}$/.test(name);

/**
 * Asks for a name, alone and in each search domain in the order that `ndots` sets, until it has an
 * address; `name` is then the one that has it. The first server that answers decides. Throws a
 * ProbeError if the name may be in a domain past the limit.
 */
export async function searchFor(
  name: string,
  { servers, search, ndots }: Pick<Resolver, "servers" | "search" | "ndots">,
  ask: (server: string, name: string) => Promise<ProbeAnswer>,
): Promise<ProbeAnswer & { readonly name?: string | undefined }> {
  const domains = name.endsWith(".") ? [] : search;
  const qualified = domains
    .slice(0, MAX_DOMAINS)
    .map((domain) => (domain === "." ? name : `${name}.${domain}`))
    .filter(fitsDns);
  const names = [
    ...new Set(name.split(".").length > ndots ? [name, ...qualified] : [...qualified, name]),
  ];
  let candidates = servers;
  // What each candidate says about the name without a domain, or about the first until that is
  // asked.
  let alone: readonly (ProbeAnswer | undefined)[] = [];
  for (let start = 0; start < names.length; start += NAMES_AT_ONCE) {
    const some = names.slice(start, start + NAMES_AT_ONCE);
    const all = await Promise.all(
      candidates.map((server) => Promise.all(some.map((each) => ask(server, each)))),
    );
    if (start === 0 || some.includes(name))
      alone = all.map((answers) => answers[Math.max(some.indexOf(name), 0)]);
    // Servers that are down would cost a timeout for each further group of names.
    if (start === 0 && !all.flat().some(({ ok }) => ok)) break;
    const deciding = all.findIndex((answers) => answers.some(({ addresses }) => addresses));
    const found = all[deciding]
      ?.map((answer, index) => ({ ...answer, name: some[index] }))
      .find(({ addresses }) => addresses?.length);
    if (found) return found;
    if (deciding >= 0) {
      candidates = candidates.slice(deciding, deciding + 1);
      alone = alone.slice(deciding, deciding + 1);
    }
  }
  const [answer = { ok: false, result: "no server" }] = alone;
  // A server that fails is a fault, whatever the other domains have.
  if (domains.length <= MAX_DOMAINS || !answer.addresses) return answer;
  throw new ProbeError(
    `${name} is not in the first ${MAX_DOMAINS} of ${domains.length} search domains, which is the limit; give its full name, with a dot at the end`,
  );
}
