import type { Source, Target } from "../../../stacks/checks/fields.ts";

/**
 * A container, namespace, network or host that a check involves. `on` names the host that has the
 * object, and is undefined for the workstation.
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

/** The fields in which a check names containers, namespaces, networks and hosts. */
export interface ParticipantFields {
  readonly from?: Source;
  readonly to?: Target;
  readonly at?: Source;
  readonly container?: string;
  /**
   * The host that runs the check's `container`. Defaults to the host on which the check runs
   * (`on`).
   */
  readonly holder?: string;
  readonly like?: string;
  readonly network?: string;
  readonly on?: string;
  readonly hosts?: readonly string[];
}

export function participantsNamedIn(check: ParticipantFields): Participant[] {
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
  const participants: Participant[] = [];
  for (const end of [from, to, at]) {
    if (end !== undefined) participants.push(...endpointParticipants(end));
  }
  if (rest.container !== undefined) {
    participants.push(...endpointParticipants({ container: rest.container, on: holder }));
  }
  if (like !== undefined) participants.push(container(like, on));
  if (network !== undefined) {
    const senderHost = typeof from === "object" && "on" in from ? from.on : undefined;
    const networkHosts = hosts.length > 0 ? hosts : [senderHost];
    for (const networkHost of networkHosts) {
      participants.push({ kind: "network", name: network, on: networkHost });
    }
  }
  participants.push(...hosts.map(host));
  return participants;
}

/**
 * Returns the objects that the source or target of a check involves: a host, a network, or a
 * container or namespace together with its host.
 */
export function endpointParticipants(end: Source | Target): Participant[] {
  if (end === "host") return [];
  if ("host" in end) return [host(end.host)];
  if ("gateway" in end) return [{ kind: "network", name: end.gateway, on: end.on }];
  if ("address" in end) return end.of === undefined ? [] : [container(end.of, end.on)];
  const hosts = end.on === undefined ? [] : [host(end.on)];
  return "container" in end
    ? [container(end.container, end.on), ...hosts]
    : [{ kind: "namespace", name: end.namespace, on: end.on }, ...hosts];
}
