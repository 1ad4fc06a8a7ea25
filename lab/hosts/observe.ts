import type { Container } from "./containers.ts";
import { factsOn } from "./facts.ts";
import { FIREWALL_FACTS, readFirewall } from "./firewall/read.ts";
import type { Firewall } from "./firewall/rules.ts";
import { type Interface, interfacesOf, namespacesOn } from "./interfaces.ts";
import { netnsExec, netnsExecOfProcess } from "./netnsExec.ts";
import type { Network } from "./networks.ts";
import { overlayFacts } from "./overlayFacts.ts";
import { ifSeen, ProbeError } from "./probeError.ts";
import type { HostSession } from "./session.ts";

/** An interface in a container, and its veth peer. */
export interface VethLink {
  readonly own: Interface;
  /** Undefined if the host has no such interface. */
  readonly peer: Interface | undefined;
  /** The network of its address; undefined if it has none. */
  readonly network: Network | undefined;
}

/**
 * What is on a host. Each part is read when it is first asked for, and once in a session. What
 * cannot be seen throws a ProbeError, so that an empty answer means that nothing is there. `judged`
 * (findings/unseen.ts) turns the error into a finding.
 */
export function observe(session: HostSession) {
  const { containers, networks } = session;
  const interfaces = () => interfacesOf(session);

  /**
   * The interfaces in a container, or in the network namespace of that name; none in a namespace
   * that is gone.
   */
  async function inside(place: Container | string): Promise<Interface[]> {
    if (typeof place === "string") {
      return interfacesOf(session, netnsExec(place), `the network namespace ${place}`).catch(
        async (error) => {
          if (
            (await session.runOrUndefined(["test", "!", "-e", `/var/run/netns/${place}`])) ===
            undefined
          )
            throw error;
          return [];
        },
      );
    }
    const seen = await ifSeen(interfacesOf(session, netnsExecOfProcess(place.pid)));
    return (
      seen ?? interfacesOf(session, ["docker", "exec", place.name], `the container ${place.name}`)
    );
  }

  /** Undefined for a user who may not list the rules. */
  async function firewall(): Promise<Firewall | undefined> {
    const facts = await factsOn(session, FIREWALL_FACTS);
    if (!facts) throw new ProbeError("the firewall's rules could not be listed");
    return readFirewall(facts);
  }

  async function cables(container: Container): Promise<VethLink[]> {
    const [own, outside, all] = await Promise.all([inside(container), interfaces(), networks()]);
    const networkOf = (each: Interface) =>
      Object.keys(container.addresses).find((name) => hasAddress(each, container.addresses[name]));
    return own
      .filter(({ peer }) => peer !== undefined)
      .map((each) => ({
        own: each,
        peer: outside.find(({ index, peer }) => index === each.peer && peer === each.index),
        network: all.get(networkOf(each) ?? ""),
      }));
  }

  return {
    containers,
    networks,
    interfaces,
    inside,
    cables,
    namespaces: () => namespacesOn(session),
    firewall,
    overlay: ({ id }: Network) => overlayFacts(session, id),
  };
}

/** Whether an interface has an address, which is given without prefix length. */
export const hasAddress = ({ addresses }: Interface, address: string | undefined): boolean =>
  address !== undefined &&
  address !== "" &&
  addresses.some((each) => each.startsWith(`${address}/`));
