import { valuesAfter } from "../../internal/shell/facts.ts";
import { type DeclaredClient, OWN_USERS } from "../args/clients.ts";

// The variable ACCESS, whose lines scripts/rights.sh describes.

/** etcd writes the least key, and the lack of an end, as one zero byte. */
const UNBOUNDED = Buffer.from([0]);

/** Returns the first key and the end of the range of keys with this prefix, in base64. */
function rangeOf(prefix: string): string {
  const key = Buffer.from(prefix);
  // UTF-8 has no byte 0xff, so the last byte can always grow.
  const end = key.map((byte, index) => (index === key.length - 1 ? byte + 1 : byte));
  const bounds = prefix === "" ? [UNBOUNDED, UNBOUNDED] : [key, Buffer.from(end)];
  return bounds.map((bytes) => bytes.toString("base64")).join(" ");
}

function linesOf({ name, prefixes }: DeclaredClient): string[] {
  if (!prefixes) return [`full ${name}`];
  const permissions = Object.entries(prefixes).map(
    ([prefix, right]) => `permission ${name} ${right} ${rangeOf(prefix)}`,
  );
  return [`limited ${name}`, ...permissions.sort()];
}

/**
 * Returns ACCESS for the declared clients. `formerNames` have had a certificate until this update.
 * The result is empty for a cluster in which no client has ever had prefixes.
 */
export function nextAccess(
  lastAccess: string,
  formerNames: readonly string[],
  clients: readonly DeclaredClient[],
): string {
  if (lastAccess === "" && !clients.some(({ prefixes }) => prefixes)) return "";
  const names = clients.map(({ name }) => name);
  const known = new Set([...valuesAfter(lastAccess, "revoked"), ...formerNames]);
  const revoked = [...known].filter((name) => !names.includes(name)).sort();
  const sorted = clients.toSorted((one, other) => (one.name < other.name ? -1 : 1));
  return [
    ...revoked.map((name) => `revoked ${name}`),
    ...OWN_USERS.map((name) => `full ${name}`),
    ...sorted.flatMap(linesOf),
  ].join("\n");
}

/** True if some certificate must not have all rights, so that the authentication must be on. */
export const needsAuthentication = (access: string): boolean => /^(limited|revoked) /m.test(access);

/** Returns what a preview says about a change of ACCESS. */
export function describeAccessChange(
  before: string,
  after: string,
  clients: readonly DeclaredClient[],
): string[] {
  const lines: string[] = [];
  if (needsAuthentication(after) && !needsAuthentication(before))
    lines.push("will turn etcd's authentication on: every client must then use gRPC");
  const rightsIn = (access: string, name: string): string =>
    String(access.split("\n").filter((line) => line.split(" ")[1] === name));
  const isChanged = (name: string): boolean => rightsIn(before, name) !== rightsIn(after, name);
  for (const { name, prefixes } of clients.filter((client) => isChanged(client.name))) {
    const rights = Object.entries(prefixes ?? {}).map(
      ([prefix, right]) => `${JSON.stringify(prefix)} (${right})`,
    );
    lines.push(
      prefixes
        ? `will limit the client ${name} to ${rights.join(", ")}`
        : `will give the client ${name} all rights, unless you manage its user yourself`,
    );
  }
  const revoked = valuesAfter(after, "revoked").filter(isChanged);
  return [...lines, ...revoked.map((name) => `will revoke the client ${name}`)];
}
