import type { Source, Target } from "./fields.ts";
import type { LabCheck } from "./schema.ts";

// Shorthand constructors for common checks. Each constructor takes the check's id, a title that
// states what is true when the check passes, and the endpoints. An endpoint given as a string names
// a container on the lab's host, except that the source `host` means the lab's host itself (see
// onHost.ts).

type In = Extract<Source, { container: string }>;
type From = Source | string;
type To = Target | string;

const container = <T extends object>(at: T | string): T | In =>
  typeof at === "string" ? { container: at } : at;
const source = (at: From): Source =>
  at === "host" ? at : container(at as Exclude<Source, "host"> | string);

type PingSize = Pick<Extract<LabCheck, { kind: "ping" }>, "size" | "between">;

/** Returns a check that a ping gets a reply. */
export function ping(id: string, title: string, from: From, to: To, size: PingSize = {}): LabCheck {
  return {
    id,
    title,
    kind: "ping",
    from: source(from),
    to: container(to),
    ...size,
    expect: "reply",
  };
}

export function noPingReplyCheck(id: string, title: string, from: From, to: To): LabCheck {
  return { id, title, kind: "ping", from: source(from), to: container(to), expect: "silence" };
}

export function tcp(
  id: string,
  title: string,
  from: From,
  to: To,
  port: number,
  expect: "open" | "closed",
): LabCheck {
  return { id, title, kind: "tcp", from: source(from), to: container(to), port, expect };
}

/** Returns a check that the body of an HTTP response matches the regular expression `expect`. */
export function httpBodyCheck(
  id: string,
  title: string,
  from: From,
  to: To,
  port: number,
  expect: string,
): LabCheck {
  return { id, title, kind: "http", from: source(from), to: container(to), port, expect };
}

/** Returns a check that a DNS name resolves to the address of the container `expect`. */
export function resolvesCheck(
  id: string,
  title: string,
  from: In | string,
  name: string,
  expect: In | string,
): LabCheck {
  return { id, title, kind: "dns", from: container(from), name, expect: container(expect) };
}

export function doesNotResolveCheck(
  id: string,
  title: string,
  from: string,
  name: string,
): LabCheck {
  return { id, title, kind: "dns", from: { container: from }, name, expect: "unknown" };
}

/**
 * Returns a check that a container publishes exactly the given ports (`ADDRESS:PORT->PORT/tcp`).
 */
export function published(
  id: string,
  title: string,
  at: In | string,
  ...expect: string[]
): LabCheck {
  return { id, title, kind: "published", ...container(at), expect };
}

/** Returns a check that a container's network uses the driver `expect`. */
export function driver(id: string, title: string, at: In | string, expect: string): LabCheck {
  return { id, title, kind: "driver", at: container(at), expect };
}

/** Returns a check that a container has a separate network namespace (`own`) or uses the host's. */
export function networkNamespaceCheck(
  id: string,
  title: string,
  name: string,
  expect: "own" | "host",
): LabCheck {
  return { id, title, kind: "stack", at: { container: name }, expect };
}

/**
 * Returns a check that a container has exactly the named interfaces. If `expect` is `host`, the
 * container must have the same interfaces as its host.
 */
export function interfaces(
  id: string,
  title: string,
  name: string,
  expect: string[] | "host",
): LabCheck {
  return { id, title, kind: "interfaces", at: { container: name }, expect };
}

/** Returns a check that an interface is up and has the address `expect`. */
export function interfaceUpCheck(
  id: string,
  title: string,
  at: From,
  name: string,
  expect: string,
): LabCheck {
  return {
    id,
    title,
    kind: "interface",
    at: source(at),
    interface: name,
    expect: { state: "up", address: expect },
  };
}

export function interfaceAbsentCheck(id: string, title: string, at: From, name: string): LabCheck {
  return {
    id,
    title,
    kind: "interface",
    at: source(at),
    interface: name,
    expect: { state: "absent" },
  };
}

/** Returns a check that a container is attached to `network` and to no other network. */
export function attached(
  id: string,
  title: string,
  name: string,
  network: string,
  hasAddress: boolean,
): LabCheck {
  return {
    id,
    title,
    kind: "attached",
    container: name,
    network,
    expect: hasAddress ? "address" : "no address",
  };
}
