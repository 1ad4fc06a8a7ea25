import { hostOf } from "../../../components/internal/index.ts";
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
import { requireNetwork, requireRunningContainer } from "../../hosts/required.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import {
  environmentOf,
  environmentOwnerMark,
  type OwnerMarks,
} from "../../verify/declared/ours.ts";
import {
  candidateObjectNames,
  type EnvironmentContext,
  environmentHost,
} from "../../verify/findings/context.ts";

/**
 * The live details of a container, namespace or network that carries the environment's owner mark.
 * Drills may change only objects with that mark.
 */
export interface OwnedObject {
  readonly host: ObservedHost;
  readonly name: string;
  /**
   * The command prefix that enters the object's network namespace. Empty for a bridge network,
   * because the bridge is in the host's namespace.
   */
  readonly enter: readonly string[];
  /**
   * A shell command that succeeds only while the drill's container, namespace or network still
   * exists. A restarted container counts as gone. The command may call the functions in undo.sh.
   */
  readonly isThere: readonly string[];
  /**
   * The object's main interface: the veth end in a container or namespace, the bridge of a bridge
   * network, or the VXLAN interface of an overlay network.
   */
  readonly device: Interface;
  /** The host's end of the veth pair, if the object is a container. */
  readonly peer?: Interface | undefined;
  readonly gateway?: string | undefined;
  readonly subnet?: string | undefined;
}

/**
 * Returns the topology node of the object that the tutorial calls `base`, such as "test1". Throws
 * if the environment has no object with that name.
 */
export function nodeNamed(context: EnvironmentContext, base: string): TopologyNode {
  const node = context.outputs.topology.nodes.find(({ name }) =>
    candidateObjectNames(context, base).includes(name),
  );
  if (!node) throw new LabError(`environment ${context.environment} has no ${base}`);
  return node;
}

/**
 * Inspects the container, namespace or network that the tutorial calls `base`. Throws if the object
 * does not carry the environment's owner mark.
 */
export async function inspectOwnedObject(
  context: EnvironmentContext,
  base: string,
): Promise<OwnedObject> {
  const { id, kind, name } = nodeNamed(context, base);
  const host = environmentHost(context, hostOf(id));
  const { session } = host;
  if (needsRoot(session)) throw new LabError("this drill needs root");
  const requireOwned = (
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
    return requireOwned({ mark: loopback?.alias ?? "" }, end, {
      enter: netnsExec(name),
      isThere: ["has_namespace", name, environmentOwnerMark(context.environment)],
    });
  }
  if (kind === "network") {
    const network = await requireNetwork(session, name);
    const enter = await netnsExecOfOverlay(session, network.id);
    const device = (await interfacesOf(session, enter)).find((each) =>
      enter ? each.kind === "vxlan" : each.name === network.bridge,
    );
    const isThere = enter
      ? ["test", "-e", enter[1].replace("--net=", "")]
      : ["has_link", network.bridge];
    return requireOwned(network, device, {
      enter: enter ?? [],
      isThere,
      subnet: network.subnets[0],
    });
  }
  const container = await requireRunningContainer(session, name);
  if (session.local && !netnsExecOfContainer(session, container))
    throw new LabError("drills need a Docker engine that runs directly on this machine");
  const [[cable], [loopback]] = await Promise.all([
    observe(session).cables(container),
    observe(session).inside(container),
  ]);
  return requireOwned(container, cable?.own ?? loopback, {
    enter: netnsExecOfProcess(container.pid),
    isThere: ["runs", container.id, String(container.pid)],
    peer: cable?.peer,
    gateway: cable?.network?.gateway,
  });
}
