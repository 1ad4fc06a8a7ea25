import type { HostShell } from "../../components/host-script/hostShell.ts";
import type { Finding } from "../hosts/finding.ts";
import type { ObservedHost } from "../hosts/session.ts";
import { here } from "../hosts/sessions.ts";

// All that lab/network knows about its caller. The folder traces, probes and captures packets, and
// knows no lab, setting or state.

/** The hosts that packets may pass. */
export interface Inventory {
  /** The host that runs this program. */
  readonly here: ObservedHost;
  /** The hosts that take part. `here` is first, if it takes part. */
  readonly hosts: readonly ObservedHost[];
  /** Factor for time limits: that of the slowest host. */
  readonly slowness: number;
  /** How a long-running command, such as tcpdump, reaches a host; undefined for `here`. */
  readonly sshTo: (on: string | undefined) => SshRoute | undefined;
  /**
   * Undefined if the caller knows only what kernels and engines tell, as for a stranger's
   * containers.
   */
  readonly declarations: Declarations | undefined;
}

export interface SshRoute {
  readonly shell: HostShell;
  readonly port: number;
}

/**
 * What the owner of the objects knows about them. `on` is the name of a host, and undefined for
 * `here`.
 */
export interface Declarations {
  /** The address at which other hosts reach a host. */
  addressOf(on: string | undefined): string | undefined;
  /** The id of the container that runs a host, if the host is a practice node. */
  containerOf(on: string | undefined): string | undefined;
  /** The namespaces behind a host's veth pairs. The kernel may have no name for them. */
  namespacesBehind(on: string | undefined): readonly NamespaceBehind[];
  /** How a network or a named namespace differs from its declaration. */
  faultsOf(kind: "network" | "namespace", host: ObservedHost, name: string): Promise<Finding[]>;
}

export interface NamespaceBehind {
  readonly id: string;
  readonly name: string;
  /** The host's end of the veth pair. */
  readonly hostInterface: string | undefined;
  /** True if the namespace stands for the world outside of all hosts, where nothing is captured. */
  readonly isOutside: boolean;
}

/** This host alone, for questions about any of its containers. */
export function localInventory(): Inventory {
  const host = { name: "this host", on: undefined, session: here() };
  return {
    here: host,
    hosts: [host],
    slowness: 1,
    sshTo: () => undefined,
    declarations: undefined,
  };
}

/** The host of that name; `here` if there is none. */
export const hostIn = <Host extends ObservedHost>(
  { hosts, here }: { readonly hosts: readonly Host[]; readonly here: Host },
  on: string | undefined,
): Host => hosts.find((host) => host.on === on) ?? here;
