import { firstDuplicate } from "../../internal/util/lists.ts";

/** A client of an etcd cluster that may use only some keys. */
export interface EtcdClient {
  /** The client's name, and its user in etcd: lowercase letters, digits and hyphens. */
  readonly name: string;
  /**
   * The beginnings of the v3 keys that the client may use, each with `read` or `readwrite`, such as
   * `{ "/shop/": "readwrite", "/config/": "read" }`. The empty prefix stands for all keys.
   */
  readonly prefixes: Readonly<Record<string, "read" | "readwrite">>;
}

/** An entry of the argument `clients`. A plain name has no prefixes. */
export type DeclaredClient = Pick<EtcdClient, "name"> & Partial<EtcdClient>;

export const declaredClient = (client: string | EtcdClient): DeclaredClient =>
  typeof client === "string" ? { name: client } : client;

/** etcd's administrator, and the common names in scripts/names.sh. */
export const OWN_USERS = ["root", "etcd-member", "etcd-client"];

/** The first release of each line in which a client cannot get around its prefixes. */
export const LIMITING_VERSIONS = ["3.5.37", "3.6.18"];

export function limitsClients(version: string): boolean {
  const [, minor, patch = 0] = version.split(".").map(Number);
  const least = LIMITING_VERSIONS.map((each) => each.split(".").map(Number));
  return least.some(([, line, first = 0]) => line === minor && patch >= first);
}

export function clientsProblem(
  clients: readonly (string | EtcdClient)[],
  tls: boolean,
): string | undefined {
  if (clients.length > 0 && !tls) return "clients need TLS, because each client gets a certificate";
  const names = clients.map((client) => declaredClient(client)?.name);
  const twice = firstDuplicate(names);
  const limited = clients.filter((client) => typeof client !== "string");
  return (
    names.map(nameProblem).find(Boolean) ??
    (twice && `the client ${twice} is listed twice`) ??
    limited.map(prefixesProblem).find(Boolean)
  );
}

function nameProblem(name: string): string | undefined {
  if (OWN_USERS.includes(name))
    return `a client called ${name} would have the rights of that etcd user; choose another name`;
  return typeof name === "string" && /^[a-z0-9][a-z0-9-]{0,62}$/.test(name)
    ? undefined
    : "expected a client's name of 1 to 63 lowercase letters, digits and hyphens, " +
        `got ${JSON.stringify(name)}`;
}

function prefixesProblem({ name, prefixes }: EtcdClient): string | undefined {
  const entries = Object.entries(prefixes ?? {});
  const hasRights = entries.every(([, right]) => right === "read" || right === "readwrite");
  if (entries.length === 0 || !hasRights) {
    return (
      `the client ${name}: expected prefixes such as { "/${name}/": "readwrite", "/config/": "read" }, ` +
      `got ${JSON.stringify(prefixes)}. For all rights, give only the name`
    );
  }
  const [unprintable] = entries.find(([prefix]) => /[\p{Cc}\p{Cs}]/u.test(prefix)) ?? [];
  if (unprintable === undefined) return undefined;
  return `the client ${name}: expected a prefix without control characters, got ${JSON.stringify(unprintable)}`;
}
