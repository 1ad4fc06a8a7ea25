import type { Interface } from "./interfaces.ts";
import type { HostSession } from "./session.ts";

/**
 * The sysfs `operstate` values of an interface that can pass packets. `unknown` is included because
 * the kernel may report that value for working loopback and macvlan interfaces.
 */
const IN_USE: readonly string[] = ["up", "unknown"];

/**
 * Lists a container's interfaces from /sys/class/net (sysfs-class-net), for images that have a
 * shell but no `ip` command. Returns an empty list if the image has no shell either. The result has
 * no IP addresses, interface kinds or bridges.
 */
export async function interfacesBySysfs(
  session: HostSession,
  container: string,
): Promise<Interface[]> {
  const script = `cd /sys/class/net && for each in *; do
    cd "/sys/class/net/$each"
    read -r i <ifindex; read -r p <iflink; read -r m <address; read -r s <operstate
    read -r r <statistics/rx_packets; read -r t <statistics/tx_packets
    echo "$each $i $p $m $s $r $t"
  done`;
  const printed = await session.readOrUndefined(["docker", "exec", container, "sh", "-c", script]);
  return (printed ?? "").split("\n").flatMap((line): Interface[] => {
    const [name, index, other, mac = "", state, rx, tx] = line.split(" ");
    if (name === undefined || tx === undefined) return [];
    return [
      {
        name,
        index: Number(index),
        peer: other === index ? undefined : Number(other),
        state: state !== undefined && IN_USE.includes(state) ? "up" : "down",
        parent: undefined,
        alias: undefined,
        master: undefined,
        kind: undefined,
        addresses: [],
        link: {
          mac,
          mtu: undefined,
          vni: undefined,
          mode: undefined,
          rx: Number(rx),
          tx: Number(tx),
        },
      },
    ];
  });
}
