import type { Source, Target } from "../../../stacks/checks/fields.ts";

/**
 * An object that a check is about, by its name on a host. `on` is undefined for the host that runs
 * `lab`.
 */
export interface Participant {
  readonly kind: "container" | "namespace" | "network" | "host";
  readonly name: string;
  readonly on: string | undefined;
}

export const host = (name: string): Participant => ({ kind: "host", name, on: name });
export const container = (name: string, on?: string): Participant => ({
  kind: "container",
  name,
  on,
});

/** The fields of a check that name objects. */
export interface ParticipantFields {
  readonly from?: Source;
  readonly to?: Target;
  readonly at?: Source;
  readonly container?: string;
  /** The host of that container, if it differs from `on`. */
  readonly holder?: string;
  readonly like?: string;
  readonly network?: string;
  readonly on?: string;
  readonly hosts?: readonly string[];
}

export function namedIn(check: ParticipantFields): Participant[] {
  const {
    from,
    to,
    at,
    on,
    holder = on,
    like,
    network,
    hosts = on === undefined ? [] : [on],
    ...rest
  } = check;
  const ends = [from, to, at].flatMap((end) => (end === undefined ? [] : endOf(end)));
  const networks =
    hosts.length > 0 ? hosts : [typeof from === "object" && "on" in from ? from.on : undefined];
  return [
    ...ends,
    ...(rest.container === undefined ? [] : endOf({ container: rest.container, on: holder })),
    ...(like === undefined ? [] : [container(like, on)]),
    ...(network === undefined
      ? []
      : networks.map((each) => ({ kind: "network", name: network, on: each }) as const)),
    ...hosts.map(host),
  ];
}

/**
 * Returns the objects at one end of packets: a container or namespace and its host, a network, or a
 * host.
 */
export function endOf(end: Source | Target): Participant[] {
  if (end === "host") return [];
  if ("host" in end) return [host(end.host)];
  if ("gateway" in end) return [{ kind: "network", name: end.gateway, on: end.on }];
  if ("address" in end) return end.of === undefined ? [] : [container(end.of, end.on)];
  const at = end.on === undefined ? [] : [host(end.on)];
  return "container" in end
    ? [container(end.container, end.on), ...at]
    : [{ kind: "namespace", name: end.namespace, on: end.on }, ...at];
}
