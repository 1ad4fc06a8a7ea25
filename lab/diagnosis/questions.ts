import { isAddress } from "../../components/lib/cidr.ts";
import { nodeId } from "../../stacks/topology/nodeId.ts";
import { pausedFaults, stoppedFault } from "../findings/container.ts";
import { nameInTopology, SERVICE_LABEL } from "../observe/containers.ts";
import { onHost, problem } from "../observe/finding.ts";
import type { Netns } from "../observe/netns.ts";
import { ifSeen } from "../observe/probeError.ts";
import type { Atlas } from "../trace/atlas.ts";
import { aimAt, type End, endAt, sharedNetworks } from "../trace/ends.ts";
import { containerMeant } from "./causes/names.ts";
import { keptApart } from "./causes/networks.ts";
import { lookUp } from "./lookup.ts";
import { type Diagnosis, merged, reach, type Target } from "./reach.ts";
import { firstOf } from "./verdict.ts";

type Service = Pick<Target, "port" | "answersPing">;

/** Does one object reach another? */
export async function reachObject(atlas: Atlas, from: End, to: End, service: Service): Promise<Diagnosis> {
  const { address, port: published } = await aimAt(atlas, from, to);
  if (address === undefined) {
    const faults = await firstOf(
      () => keptApart(atlas, from.netns, to.netns),
      () => [problem("address-missing", `${to.name} has no address`)],
    );
    return merged({ faults });
  }
  const { root } = await atlas.census(to.netns.host);
  const target =
    published === undefined ? { address, netns: to.netns, ...service } : { address, netns: root, port: published };
  return merged(await reach(atlas, from.netns, target), pausedIn(to.netns));
}

/** Does a container know another by name? Asks only where Docker provides one. */
export async function knowsObject(atlas: Atlas, from: End, { netns, container }: End): Promise<Diagnosis> {
  if (!container) return merged();
  const network = (await sharedNetworks(atlas, from.netns, netns)).find((each) => each !== "bridge");
  const [linked] = [...(from.container?.details.links ?? [])].find(([, target]) => target === container.name) ?? [];
  const name = network === undefined ? linked : (container.labels[SERVICE_LABEL] ?? container.name);
  return name === undefined ? merged() : lookUp(atlas, from, name);
}

/** Does an object reach a name or an address, as one of its programs would? */
export async function reachName(atlas: Atlas, from: End, name: string, service: Service): Promise<Diagnosis> {
  if (isAddress(name)) {
    const netns = await containerAt(atlas, from, name);
    return merged(await reach(atlas, from.netns, { address: name, netns, ...service }), pausedIn(netns));
  }
  // Only containers resolve container names. For other senders, the name stands for the container's address.
  const meant = from.container || name === "localhost" ? undefined : await ifSeen(containerMeant(from, name));
  if (meant && !meant.running) return merged({ faults: [stoppedFault(meant)] });
  if (meant)
    return reachObject(
      atlas,
      from,
      await endAt(atlas, nodeId("container", nameInTopology(meant), from.netns.host.on)),
      service,
    );
  const found = await lookUp(atlas, from, name);
  return found.address === undefined ? found : merged(found, await reachName(atlas, from, found.address, service));
}

async function containerAt(atlas: Atlas, { netns: { host } }: End, address: string): Promise<Netns | undefined> {
  const all = [...((await ifSeen(host.session.containers()))?.values() ?? [])];
  const container = all.find(({ addresses, running }) => running && Object.values(addresses).includes(address));
  return container && ifSeen(atlas.ofContainer(host, container));
}

/** The kernel answers probes for a paused container. */
const pausedIn = (netns: Netns | undefined): Partial<Diagnosis> => ({
  faults: netns?.kind === "container" ? onHost(netns.host.on, netns.containers.flatMap(pausedFaults)) : [],
});
