import type { Finding, HostShell } from "../../components/internal/index.ts";
import { logIn, parseDestination, type SshLogin } from "../hosts/ownSsh.ts";
import type { ObservedHost } from "../hosts/session.ts";
import { localHostSession } from "../hosts/sessions.ts";

// Defines everything that lab/network needs from its caller. The code in lab/network traces, probes
// and captures packets, and does not depend on labs, settings or the Pulumi state.

/** The hosts that a traced packet may pass through, and how to reach them. */
export interface Inventory {
  /** The host on which the command is running, or the first host of the option `--host`. */
  readonly here: ObservedHost;
  /**
   * The hosts through which packets can be traced. If the host that runs the `lab` command is among
   * them, it comes first.
   */
  readonly hosts: readonly ObservedHost[];
  /**
   * The factor by which timeouts are multiplied to allow for slow hosts. Each host has such a
   * factor, and this is the largest.
   */
  readonly slowness: number;
  /**
   * Returns the SSH connection for running a long command, such as tcpdump, on a host. Returns
   * undefined for the local host.
   */
  readonly sshTo: (on: string | undefined) => SshRoute | undefined;
  /**
   * What the environment declares about its hosts and networks. Undefined for containers outside
   * any environment, where only the kernels and engines provide information.
   */
  readonly declarations: Declarations | undefined;
}

export interface SshRoute {
  readonly shell: HostShell;
  readonly port: number;
}

/**
 * What an environment declares about its hosts, networks and namespaces. In each method, `on` is a
 * host's name, or undefined for the local host.
 */
export interface Declarations {
  /** Returns the IP address at which other hosts reach the named host. */
  addressOf(on: string | undefined): string | undefined;
  /**
   * If the named host is a practice node (a container that stands in for a VM), returns the
   * topology id of that container.
   */
  containerOf(on: string | undefined): string | undefined;
  /**
   * Returns the network namespaces that the environment declares and connects to the named host
   * with veth pairs. These namespaces may be unnamed in the kernel.
   */
  namespacesBehind(on: string | undefined): readonly NamespaceBehind[];
  /** Reports how a Docker network or a named network namespace differs from its declaration. */
  faultsOf(kind: "network" | "namespace", host: ObservedHost, name: string): Promise<Finding[]>;
}

export interface NamespaceBehind {
  readonly id: string;
  readonly name: string;
  /**
   * The name of the host's end of the veth pair that connects this network namespace to its host.
   */
  readonly hostInterface: string | undefined;
  /**
   * True if this network namespace stands in for an external machine, outside the environment's
   * hosts. Packets are never captured inside that namespace.
   */
  readonly isOutside: boolean;
}

/**
 * Returns an inventory of only the local host, for diagnosing containers without an environment.
 */
export function localInventory(): Inventory {
  const host = { name: "this host", on: undefined, session: localHostSession() };
  return {
    here: host,
    hosts: [host],
    slowness: 1,
    sshTo: () => undefined,
    declarations: undefined,
  };
}

/** Returns an inventory of the hosts that the user's `ssh` reaches at the given destinations. */
export async function remoteInventory(texts: readonly string[]): Promise<Inventory> {
  const destinations = texts.map(parseDestination);
  const logins = new Map<string | undefined, SshLogin>();
  const hosts: ObservedHost[] = [];
  // One login at a time, because ssh may ask the user.
  for (const destination of destinations) {
    const { address, port } = destination;
    const name = port === "" || port === "22" ? address : `${address}:${port}`;
    if (logins.has(name)) continue;
    const login = await logIn(name, destination);
    logins.set(name, login);
    hosts.push({ name, on: name, session: login.session });
  }
  const [here] = hosts;
  if (!here) throw new RangeError("expected at least one host");
  return { here, hosts, slowness: 1, sshTo: (on) => logins.get(on), declarations: undefined };
}

/**
 * Returns the hosts on which to look for a container that a sender on `own` means, nearest first.
 * The caller in an environment has found both ends already.
 */
export const hostsToSearch = (
  { hosts, declarations }: Inventory,
  own: ObservedHost,
): ObservedHost[] => (declarations ? [own] : [...new Set([own, ...hosts])]);

/** Returns the host with the given name, or the local host if no host has that name. */
export const hostIn = <Host extends ObservedHost>(
  { hosts, here }: { readonly hosts: readonly Host[]; readonly here: Host },
  on: string | undefined,
): Host => hosts.find((host) => host.on === on) ?? here;
