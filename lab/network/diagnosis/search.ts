import { ProbeError } from "../../hosts/probeError.ts";
import type { Resolver } from "../../hosts/resolver.ts";
import type { ProbeAnswer } from "./probes.ts";

export const MAX_DOMAINS = 32;
/**
 * How many names are queried in parallel. The number is small because each DNS query starts several
 * processes.
 */
export const NAMES_AT_ONCE = 4;

const fitsDns = (name: string): boolean =>
  name.length <= 254 && /^([^.]{1,63}\.)*[^.]{0,63}$/.test(name);

/**
 * Resolves a name with the resolver's search domains. Tries the bare name and each search domain,
 * in the order that `ndots` sets, until one has an address. The result's `name` is the name that
 * resolved. The first server that responds decides the result. Throws a ProbeError if the name was
 * not found and there are more than MAX_DOMAINS search domains.
 */
export async function resolveWithSearchDomains(
  name: string,
  { servers, search, ndots }: Pick<Resolver, "servers" | "search" | "ndots">,
  ask: (server: string, name: string) => Promise<ProbeAnswer>,
): Promise<ProbeAnswer & { readonly name?: string | undefined }> {
  const domains = name.endsWith(".") ? [] : search;
  const qualified = domains
    .slice(0, MAX_DOMAINS)
    .map((domain) => (domain === "." ? name : `${name}.${domain}`))
    .filter(fitsDns);
  const isBareNameFirst = name.split(".").length > ndots;
  const names = [...new Set(isBareNameFirst ? [name, ...qualified] : [...qualified, name])];
  let candidates = servers;
  // Holds each name server's response for the name without a search domain. Until that name has
  // been queried, holds the response for the first name tried.
  let alone: readonly (ProbeAnswer | undefined)[] = [];
  for (let start = 0; start < names.length; start += NAMES_AT_ONCE) {
    const some = names.slice(start, start + NAMES_AT_ONCE);
    const all = await Promise.all(
      candidates.map((server) => Promise.all(some.map((each) => ask(server, each)))),
    );
    if (start === 0 || some.includes(name))
      alone = all.map((answers) => answers[Math.max(some.indexOf(name), 0)]);
    // The name and its search domain variants are queried in batches. Stop if no name server
    // responds to the first batch, because every further batch would cost another timeout.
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
  // If the name server failed, return that failure even if search domains beyond the limit were not
  // tried. The failure is a problem regardless of those domains.
  if (domains.length <= MAX_DOMAINS || !answer.addresses) return answer;
  throw new ProbeError(
    `${name} is not in the first ${MAX_DOMAINS} of ${domains.length} search domains, ` +
      "which is the limit; give its full name, with a dot at the end",
  );
}
