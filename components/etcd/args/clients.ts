import { firstDuplicate } from "../../internal/util/lists.ts";

/** etcd's administrator, and the common names in scripts/names.sh. */
const RESERVED_NAMES = ["root", "etcd-member", "etcd-client"];

export function clientsProblem(names: readonly string[], tls: boolean): string | undefined {
  if (names.length > 0 && !tls) return "clients need TLS, because each client gets a certificate";
  const twice = firstDuplicate(names);
  return names.map(nameProblem).find(Boolean) ?? (twice && `the client ${twice} is listed twice`);
}

function nameProblem(name: string): string | undefined {
  if (RESERVED_NAMES.includes(name))
    return `a client called ${name} would have the rights of that etcd user; choose another name`;
  return /^[a-z0-9][a-z0-9-]{0,62}$/.test(name)
    ? undefined
    : "expected a client's name of 1 to 63 lowercase letters, digits and hyphens, " +
        `got ${JSON.stringify(name)}`;
}
