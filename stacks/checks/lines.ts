import type { Source, Target } from "./fields.ts";
import type { LabCheck } from "./schema.ts";

// One-line constructors for common checks. Each takes an id, a title that states what is true on
// success, and the endpoints. A bare name is a container on the lab's host, and `host` is that host
// (onHost.ts).

type In = Extract<Source, { container: string }>;
type From = Source | string;
type To = Target | string;

const container = <T extends object>(at: T | string): T | In =>
  typeof at === "string" ? { container: at } : at;
const source = (at: From): Source =>
  at === "host" ? at : container(at as Exclude<Source, "host"> | string);

type Sized = Pick<Extract<LabCheck, { kind: "ping" }>, "size" | "between">;

/** A ping gets a reply. */
export function ping(id: string, title: string, from: From, to: To, sized: Sized = {}): LabCheck {
  return {
    id,
    title,
    kind: "ping",
    from: source(from),
    to: container(to),
    ...sized,
    expect: "reply",
  };
}

/** A ping gets no reply. */
export function silence(id: string, title: string, from: From, to: To): LabCheck {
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

/** A page has a line that matches a regular expression. */
export function page(
  id: string,
  title: string,
  from: From,
  to: To,
  port: number,
  expect: string,
): LabCheck {
  return { id, title, kind: "http", from: source(from), to: container(to), port, expect };
}

/** A name resolves to a container's address. */
export function knows(
  id: string,
  title: string,
  from: In | string,
  name: string,
  expect: In | string,
): LabCheck {
  return { id, title, kind: "dns", from: container(from), name, expect: container(expect) };
}

export function knowsNot(id: string, title: string, from: string, name: string): LabCheck {
  return { id, title, kind: "dns", from: { container: from }, name, expect: "unknown" };
}

/** A container publishes exactly these ports, as `ADDRESS:PORT->PORT/tcp`. */
export function published(
  id: string,
  title: string,
  at: In | string,
  ...expect: string[]
): LabCheck {
  return { id, title, kind: "published", ...container(at), expect };
}

/** The driver of a container's network. */
export function driver(id: string, title: string, at: In | string, expect: string): LabCheck {
  return { id, title, kind: "driver", at: container(at), expect };
}

/** Whether a container has its own network namespace or the host's. */
export function stack(id: string, title: string, name: string, expect: "own" | "host"): LabCheck {
  return { id, title, kind: "stack", at: { container: name }, expect };
}

/** The interfaces of a container, by name, or `host`: those of its host. */
export function interfaces(
  id: string,
  title: string,
  name: string,
  expect: string[] | "host",
): LabCheck {
  return { id, title, kind: "interfaces", at: { container: name }, expect };
}

/** An interface that is up, with its address. */
export function up(id: string, title: string, at: From, name: string, expect: string): LabCheck {
  return {
    id,
    title,
    kind: "interface",
    at: source(at),
    interface: name,
    expect: { state: "up", address: expect },
  };
}

/** There is no such interface. */
export function absent(id: string, title: string, at: From, name: string): LabCheck {
  return {
    id,
    title,
    kind: "interface",
    at: source(at),
    interface: name,
    expect: { state: "absent" },
  };
}

/** The only network of a container. */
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
