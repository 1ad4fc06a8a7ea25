import { FIREWALL_FACTS, type Firewall, readFirewall } from "../../components/host/index.ts";
import type { Container } from "./containers.ts";
import { factsOn } from "./facts.ts";
import { type Interface, interfacesOf, namespacesOn } from "./interfaces.ts";
import { netnsExec, netnsExecOfProcess } from "./netnsExec.ts";
import type { Network } from "./networks.ts";
import { overlayFacts } from "./overlayFacts.ts";
import { ignoreProbeError, ProbeError } from "./probeError.ts";
import type { HostSession } from "./session.ts";

/** A veth pair: an interface inside a container, and the peer interface on the host. */
export interface VethLink {
  readonly own: Interface;
  /**
   * The host's end of the veth pair, or undefined if the peer is not in the host's network
   * namespace.
   */
  readonly peer: Interface | undefined;
  /**
   * The Docker network that the container interface's address belongs to, or undefined if the
   * interface has no such address.
   */
  readonly network: Network | undefined;
}

/**
 * Returns functions that read a host's containers, networks, interfaces and firewall. Each result
 * is read on first use and cached for the session. A function throws a ProbeError if it cannot
 * inspect the host, so an empty result always means that nothing exists. `findingsOrSkipped`
 * (findings/unseen.ts) converts the error into a finding.
 */
export function observe(session: HostSession) {
  const { containers, networks } = session;
  const interfaces = () => interfacesOf(session);

  /**
   * Lists the interfaces in a container, or in a named network namespace if `place` is a string.
   * Returns an empty list if the named namespace no longer exists.
   */
  async function inside(place: Container | string): Promise<Interface[]> {
    if (typeof place === "string") {
      return interfacesOf(session, netnsExec(place), `the network namespace ${place}`).catch(
        async (error) => {
          const testAbsent = ["test", "!", "-e", `/var/run/netns/${place}`];
          const isDeleted = (await session.runOrUndefined(testAbsent)) !== undefined;
          if (!isDeleted) throw error;
          return [];
        },
      );
    }
    const seen = await ignoreProbeError(interfacesOf(session, netnsExecOfProcess(place.pid)));
    return (
      seen ?? interfacesOf(session, ["docker", "exec", place.name], `the container ${place.name}`)
    );
  }

  /**
   * Reads the host's firewall rules. Returns undefined if the user is not allowed to list the
   * rules.
   */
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

/** True if the interface has the given IP address. Pass the address without a prefix length. */
export const hasAddress = ({ addresses }: Interface, address: string | undefined): boolean =>
  address !== undefined &&
  address !== "" &&
  addresses.some((each) => each.startsWith(`${address}/`));
