import type { HostShell } from "../../components/host-script/hostShell.ts";
import type { Finding } from "../hosts/finding.ts";
import type { ObservedHost } from "../hosts/session.ts";
import { localHostSession } from "../hosts/sessions.ts";

// Defines everything that lab/network needs from its caller. The code in lab/network traces, probes
// and captures packets, and does not depend on labs, settings or the Pulumi state.

/** The hosts that a traced packet may pass through, and how to reach them. */
export interface Inventory {
  /** The host on which the `lab` command is running. */
  readonly here: ObservedHost;
  /**
   * The hosts whose networks can be traced. If the local host (`here`) is among them, it comes
   * first.
   */
  readonly hosts: readonly ObservedHost[];
  /** The factor by which timeouts are multiplied, taken from the slowest host. */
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
  /** Returns the IP address at which other hosts reach the host `on`. */
  addressOf(on: string | undefined): string | undefined;
  /**
   * Returns the topology node id of the container that runs the host `on`, if that host is a
   * practice node.
   */
  containerOf(on: string | undefined): string | undefined;
  /**
   * Returns the declared namespaces that veth pairs connect to the host `on`. These namespaces may
   * be unnamed in the kernel.
   */
  namespacesBehind(on: string | undefined): readonly NamespaceBehind[];
  /** Reports how a Docker network or a named network namespace differs from its declaration. */
  faultsOf(kind: "network" | "namespace", host: ObservedHost, name: string): Promise<Finding[]>;
}

export interface NamespaceBehind {
  readonly id: string;
  readonly name: string;
  /** The name of the host's end of the veth pair that leads to the namespace. */
  readonly hostInterface: string | undefined;
  /**
   * True if the namespace simulates the world outside all hosts. Packets are never captured inside
   * that namespace.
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

/** Returns the host named `on`, or the local host if no host has that name. */
export const hostIn = <Host extends ObservedHost>(
  { hosts, here }: { readonly hosts: readonly Host[]; readonly here: Host },
  on: string | undefined,
): Host => hosts.find((host) => host.on === on) ?? here;
