import { hostOf } from "../../../components/lib/util/nodeId.ts";
import type { TopologyNode } from "../../../stacks/topology/topology.ts";
import { LabError } from "../../hosts/errors.ts";
import { type Interface, interfacesOf } from "../../hosts/interfaces.ts";
import {
  needsRoot,
  netnsExec,
  netnsExecOfContainer,
  netnsExecOfProcess,
} from "../../hosts/netnsExec.ts";
import { observe } from "../../hosts/observe.ts";
import { netnsExecOfOverlay } from "../../hosts/overlayFacts.ts";
import { networkOf, running } from "../../hosts/required.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { environmentOf, markOf, type OwnerMarks } from "../../verify/declared/ours.ts";
import {
  type EnvironmentContext,
  environmentHost,
  namesOf,
} from "../../verify/findings/context.ts";

/** A container, namespace or network that carries the environment's mark, as it is now. */
export interface OwnedObject {
  readonly host: ObservedHost;
  readonly name: string;
  /** The command that enters its network namespace; empty for a bridge. */
  readonly enter: readonly string[];
  /** A function of undo.sh with its arguments, true while this very object is there. */
  readonly isThere: readonly string[];
  /** Its end of a veth pair, its bridge, or its tunnel. */
  readonly device: Interface;
  /** The host's end of a container's veth pair. */
  readonly peer?: Interface | undefined;
  readonly gateway?: string | undefined;
  readonly subnet?: string | undefined;
}

/** The node of an object, by its name in the tutorial. */
export function nodeNamed(context: EnvironmentContext, base: string): TopologyNode {
  const node = context.outputs.topology.nodes.find(({ name }) =>
    namesOf(context, base).includes(name),
  );
  if (!node) throw new LabError(`environment ${context.environment} has no ${base}`);
  return node;
}

/** Looks up an object; throws if the environment does not own it. */
export async function owned(context: EnvironmentContext, base: string): Promise<OwnedObject> {
  const { id, kind, name } = nodeNamed(context, base);
  const host = environmentHost(context, hostOf(id));
  const { session } = host;
  if (needsRoot(session)) throw new LabError("this drill needs root");
  const found = (
    marked: OwnerMarks,
    device: Interface | undefined,
    rest: Omit<OwnedObject, "host" | "name" | "device">,
  ): OwnedObject => {
    if (environmentOf(marked) !== context.environment) {
      throw new LabError(
        `${name} does not belong to environment ${context.environment}, so no drill touches it`,
      );
    }
    if (!device) throw new LabError(`the interfaces of ${name} are not visible on ${host.name}`);
    return { host, name, device, ...rest };
  };
  if (kind === "namespace") {
    const [loopback, end] = await observe(session)
      .inside(name)
      .then((all) => [all[0], all.find((each) => each.kind === "veth")]);
    return found({ mark: loopback?.alias ?? "" }, end, {
      enter: netnsExec(name),
      isThere: ["has_namespace", name, markOf(context.environment)],
    });
  }
  if (kind === "network") {
    const network = await networkOf(session, name);
    const enter = await netnsExecOfOverlay(session, network.id);
    const device = (await interfacesOf(session, enter)).find((each) =>
      enter ? each.kind === "vxlan" : each.name === network.bridge,
    );
    const isThere = enter
      ? ["test", "-e", enter[1].replace("--net=", "")]
      : ["has_link", network.bridge];
    return found(network, device, { enter: enter ?? [], isThere, subnet: network.subnets[0] });
  }
  const container = await running(session, name);
  if (session.local && !netnsExecOfContainer(session, container))
    throw new LabError("drills need the engine of this machine");
  const [[cable], [loopback]] = await Promise.all([
    observe(session).cables(container),
    observe(session).inside(container),
  ]);
  return found(container, cable?.own ?? loopback, {
    enter: netnsExecOfProcess(container.pid),
    isThere: ["runs", container.id, String(container.pid)],
    peer: cable?.peer,
    gateway: cable?.network?.gateway,
  });
}
