import * as z from "zod";
import { PARENT_DRIVERS } from "../../components/internal/index.ts";
import { needsRoot } from "./netnsExec.ts";
import { ProbeError } from "./probeError.ts";
import { readJson } from "./readJson.ts";
import type { HostSession } from "./session.ts";

const Packets = z.object({ packets: z.int() });
/**
 * The fields that are read from `ip -j -d -s address show`. The schema also accepts the output of
 * `ip link show`, which has no IP addresses.
 */
const Printed = z.array(
  z.object({
    ifindex: z.int().optional(),
    ifname: z.string(),
    link_index: z.int().optional(),
    link: z.string().optional(),
    master: z.string().optional(),
    ifalias: z.string().optional(),
    flags: z.array(z.string()),
    address: z.string().default(""),
    mtu: z.int().optional(),
    // In the JSON of `ip -d`, the format of a link's `id` and `mode` fields depends on the kind of
    // link, so values in an unexpected format are ignored.
    linkinfo: z
      .object({
        info_kind: z.string().optional(),
        info_data: z
          .object({
            id: z.int().optional().catch(undefined),
            port: z.int().optional().catch(undefined),
            mode: z.string().optional().catch(undefined),
          })
          .optional(),
      })
      .optional(),
    addr_info: z
      .array(z.object({ family: z.string(), local: z.string(), prefixlen: z.int() }))
      .default([]),
    stats64: z.object({ rx: Packets, tx: Packets }).optional(),
  }),
);

export interface Interface {
  readonly name: string;
  /** The interface's index, which is unique only within its network namespace. */
  readonly index: number;
  /**
   * For a veth interface, the index of the other end of the pair in that end's namespace. Undefined
   * for other interfaces.
   */
  readonly peer: number | undefined;
  /**
   * For a macvlan or ipvlan interface, the index of the parent interface in the parent's namespace.
   * Undefined for other interfaces.
   */
  readonly parent: number | undefined;
  /** The interface's alias, as set by `ip link set DEVICE alias` (ip-link(8)). */
  readonly alias: string | undefined;
  /** The name of the bridge that the interface is attached to. */
  readonly master: string | undefined;
  /**
   * The interface's type, such as `veth`, `bridge`, `vxlan` or `macvlan`. Undefined for loopback
   * and for a physical network card.
   */
  readonly kind: string | undefined;
  /**
   * The interface's state. `unplugged` means that the interface is up but has no carrier, as when
   * its veth peer is down.
   */
  readonly state: "up" | "down" | "unplugged";
  /** The interface's IPv4 addresses, each with its prefix length. */
  readonly addresses: readonly string[];
  readonly link: Link;
}

/** The link-layer properties and packet counters of a network interface (ip-link(8)). */
export interface Link {
  /** The interface's MAC address, or empty if the interface has none. */
  readonly mac: string;
  readonly mtu: number | undefined;
  /** The network identifier (VNI) of a VXLAN interface (RFC 7348). */
  readonly vni: number | undefined;
  /** The UDP port to which a VXLAN interface sends. */
  readonly tunnelPort?: number | undefined;
  /** The mode of a macvlan or ipvlan interface, such as `bridge` or `l2` (ip-link(8)). */
  readonly mode: string | undefined;
  /**
   * The packets received (`rx`) and sent (`tx`) since the interface was created. Undefined if `ip`
   * was run without `-s`.
   */
  readonly rx: number | undefined;
  readonly tx: number | undefined;
}

/**
 * True if the interface kind or network driver is macvlan or ipvlan. Such an interface has a parent
 * interface on the host instead of a veth peer.
 */
export const usesParentInterface = (kind: string | undefined): boolean =>
  PARENT_DRIVERS.some((each) => each === kind);

function stateFromFlags(flags: readonly string[]): Interface["state"] {
  if (!flags.includes("UP")) return "down";
  return flags.includes("LOWER_UP") ? "up" : "unplugged";
}

/**
 * Parses the JSON output of `ip -j address show` or `ip -j link show`. The kind of each interface
 * is known only if `ip` was run with `-d`.
 */
export function parseInterfaces(json: string, command = "ip address"): Interface[] {
  const all = readJson(Printed, json, command);
  // `ip` identifies a veth peer or a parent interface by name if that interface is in the same
  // namespace, and by index otherwise.
  const vethPeerIndex = (link: string | undefined, ifname: string) =>
    all.find((each) => each.ifname === link && each.link === ifname)?.ifindex;
  const byName = (link: string | undefined) => all.find((each) => each.ifname === link)?.ifindex;
  return all.map(
    ({ ifindex = 0, ifname, link_index, link, ifalias, master, flags, linkinfo, ...found }) => ({
      name: ifname,
      index: ifindex,
      ...(usesParentInterface(linkinfo?.info_kind)
        ? { peer: undefined, parent: link_index ?? byName(link) }
        : { peer: link_index ?? vethPeerIndex(link, ifname), parent: undefined }),
      alias: ifalias,
      master,
      kind: linkinfo?.info_kind,
      state: stateFromFlags(flags),
      addresses: found.addr_info
        .filter(({ family }) => family === "inet")
        .map(({ local, prefixlen }) => `${local}/${prefixlen}`),
      link: {
        mac: found.address,
        mtu: found.mtu,
        vni: linkinfo?.info_kind === "vxlan" ? linkinfo.info_data?.id : undefined,
        tunnelPort: linkinfo?.info_kind === "vxlan" ? linkinfo.info_data?.port : undefined,
        mode: usesParentInterface(linkinfo?.info_kind) ? linkinfo?.info_data?.mode : undefined,
        rx: found.stats64?.rx.packets,
        tx: found.stats64?.tx.packets,
      },
    }),
  );
}

/**
 * True if the interface can pass packets. A missing carrier counts as down only for a veth
 * interface, where it means that the peer is down.
 */
export const isUp = ({ state, peer }: Interface): boolean =>
  state === "up" || (state === "unplugged" && peer === undefined);

/**
 * Parses the output of `ip -j address show` into a map from interface name to state and addresses,
 * for example `up 192.168.1.1/24`.
 */
export const readInterfaces = (json: string): ReadonlyMap<string, string> =>
  new Map(
    parseInterfaces(json).map(({ name, state, addresses }) => [
      name,
      [state, ...addresses].join(" "),
    ]),
  );

export const LIST_INTERFACES_COMMAND: readonly string[] = [
  "ip",
  "-j",
  "-d",
  "-s",
  "address",
  "show",
];

/**
 * Lists the interfaces of the host, or of the network namespace that the command prefix `enter`
 * enters. Throws a ProbeError if the interfaces cannot be listed.
 */
export async function interfacesOf(
  session: HostSession,
  enter: readonly string[] = [],
  what = enter.length === 0 ? "the host" : "a network namespace",
): Promise<Interface[]> {
  const printed = await session.readOrUndefined([...enter, ...LIST_INTERFACES_COMMAND]);
  if (printed !== undefined) return parseInterfaces(printed);
  const why =
    enter.length > 0 && needsRoot(session) ? "that needs root" : "ip address failed there";
  throw new ProbeError(`the interfaces of ${what} could not be listed: ${why}`);
}

/**
 * Returns the names of a host's named network namespaces (ip-netns(8)). Throws a ProbeError if
 * `ip netns list` fails.
 */
export async function namespacesOn(session: HostSession): Promise<string[]> {
  const printed = await session.readOrUndefined(["ip", "netns", "list"]);
  if (printed === undefined)
    throw new ProbeError("the network namespaces could not be listed: ip netns list failed");
  return printed.split("\n").flatMap((line) => line.split(" ")[0] || []);
}

/**
 * Returns a map from each interface name to the network namespace of the interface's veth peer: the
 * namespace's name, or its number if it has no name. Parses text output, because `ip` omits
 * namespace names from JSON output.
 */
export async function vethPeerNamespaces(
  session: HostSession,
  enter: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const printed = await session.readOrUndefined([...enter, "ip", "-o", "link", "show"]);
  if (printed === undefined)
    throw new ProbeError("the peers of veth interfaces could not be listed: ip link failed");
  const peerNamespaces = new Map<string, string>();
  for (const line of printed.split("\n")) {
    const [, name, namespace] = /^\d+: (\S+?)@.*link-netns(?:id)? ([^\s\\]+)/.exec(line) ?? [];
    if (name && namespace) peerNamespaces.set(name, namespace);
  }
  return peerNamespaces;
}

/** Formats an interface's name, state and addresses, for example `eth0 up 10.0.0.2/24`. */
export const formatInterfaceState = ({ name, state, addresses }: Interface): string =>
  [name, state, ...addresses].join(" ");

/**
 * Formats an interface's name, state, addresses, kind and bridge, for example
 * `veth1 up, veth, a port of docker0`.
 */
export const formatInterface = (each: Interface): string => {
  const parts = [formatInterfaceState(each)];
  if (each.kind) parts.push(each.kind);
  if (each.master) parts.push(`a port of ${each.master}`);
  return parts.join(", ");
};

export const isVpn = ({ kind }: Interface): boolean => kind === "tun" || kind === "wireguard";
