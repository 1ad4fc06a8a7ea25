import {
  type Finding,
  problem,
  sh,
  withHostInFixes,
} from "../../../../components/internal/index.ts";
import type { Container } from "../../../hosts/containers.ts";
import type { NamespaceGraph, Nic } from "../../trace/namespaceGraph.ts";
import type { Hop } from "../../trace/path.ts";

/**
 * Reports a container on the path that shares its MAC address with another container on the same
 * bridge. The bridge delivers frames to whichever container sent last, so a probe may succeed
 * despite the conflict. If `isThorough` is true, reads the interfaces of every container, which
 * also finds MAC addresses that were set manually.
 */
export async function sharedMacs(
  graph: NamespaceGraph,
  hops: readonly Hop[],
  isThorough: boolean,
): Promise<Finding[]> {
  const isOnPath = ({ device }: Nic) => hops.some((hop) => hop.device === device);
  for (const end of hops.filter(
    ({ netns, device }) => netns.kind === "container" && device.kind === "veth",
  )) {
    const twin = await twinOf(graph, end, isThorough);
    if (!twin) continue;
    // Of two containers with the same MAC address, change the one that is not on the packet's path.
    // If both are on the path, change the sender, because the sender's ARP table holds the target's
    // MAC address.
    const [container] = (isOnPath(twin) ? end : twin).netns.containers;
    const what =
      `${end.netns.name} and ${twin.netns.name} have the same MAC ` +
      `address ${end.device.link.mac}, and each gets frames for the other`;
    const fix =
      container && sh`create ${container.name} again with --mac-address ${unusedMac(container)}`;
    return withHostInFixes(end.netns.host.on, [problem("mac-twice", what, fix)]);
  }
  return [];
}

async function twinOf(
  graph: NamespaceGraph,
  end: Nic,
  isThorough: boolean,
): Promise<Nic | undefined> {
  const { host, inode } = end.netns;
  const { mac } = end.device.link;
  await graph.readContainers(host, ({ details }) => isThorough || details.macs.includes(mac));
  const others = (await graph.nicsOn(host)).filter(
    ({ netns, device }) =>
      netns.kind === "container" && netns.inode !== inode && device.link.mac === mac,
  );
  for (const other of others) {
    const [port, otherPort] = await Promise.all([graph.peerOf(end), graph.peerOf(other)]);
    const bridge = port?.device.master;
    if (
      bridge !== undefined &&
      otherPort?.netns === port?.netns &&
      otherPort?.device.master === bridge
    )
      return other;
  }
  return undefined;
}

/**
 * Returns a replacement MAC address for a container. The address is locally administered and
 * derived from the container's random id, so it is unlikely to be in use.
 */
const unusedMac = ({ id }: Container): string => `02${id.slice(0, 10).replace(/../g, ":$&")}`;
