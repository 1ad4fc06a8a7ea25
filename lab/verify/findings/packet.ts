import { hostId } from "../../../components/lib/util/nodeId.ts";
import { distinct, type Finding, onHost, problem } from "../../hosts/finding.ts";
import { peerFaults } from "../../hosts/firewall/peers.ts";
import { HOST_PORTS, isClusterLab } from "../../hosts/hostPorts.ts";
import { listeners } from "../../hosts/listeners.ts";
import { netnsExecOfProcess } from "../../hosts/netnsExec.ts";
import { hasAddress, observe } from "../../hosts/observe.ts";
import { ifSeen, ProbeError } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { runOn, sh } from "../../hosts/shell.ts";
import type { EnvironmentContext } from "./context.ts";
import { judged } from "./unseen.ts";

/**
 * Returns the listeners on a port that should be closed, in the namespace of a container's
 * processes.
 */
export async function listenerFaults(
  { session, on }: ObservedHost,
  name: string,
  port: number,
): Promise<Finding[]> {
  if (!(await session.containers()).get(name)?.pid) return [];
  const top = await session.readOrUndefined(["docker", "top", name, "-o", "pid"]);
  if (top === undefined)
    throw new ProbeError(`the processes of ${name} could not be listed: docker top failed`);
  const pids = top.split("\n").filter((line) => /^\d+$/.test(line.trim()));
  // A process may have ended since.
  const asked = pids.map((pid) =>
    ifSeen(listeners(session, port, netnsExecOfProcess(Number(pid)))),
  );
  const found = (await Promise.all(asked)).filter((each) => each !== undefined);
  if (found.length === 0)
    throw new ProbeError(`the sockets of ${name} could not be listed: that needs root and ss`);
  return [...new Set(found.flat())].map((program) => {
    const what = `${program} listens on port ${port}, where the lab expects no listener`;
    return problem("port-listener", what, runOn(on, sh`docker restart ${name}`));
  });
}

/**
 * What the firewalls of a lab's hosts block between them. It asks no engine, which hangs while its
 * cluster store has no quorum.
 */
export async function hostPortFaults(
  { outputs, hosts }: EnvironmentContext,
  lab: string,
): Promise<Finding[]> {
  if (!isClusterLab(lab)) return [];
  const addressOf = (on: string | undefined) =>
    outputs.topology.nodes.find(({ id }) => id === hostId(on))?.facts.address;
  const members = hosts.flatMap((host) => {
    const own = host.on === undefined ? undefined : addressOf(host.on);
    return own === undefined ? [] : { host, own };
  });
  const faultsOn = async ({ session, name, on }: ObservedHost, own: string): Promise<Finding[]> => {
    const seen = observe(session);
    const firewall = await seen.firewall();
    if (!firewall) return [];
    const device = (await seen.interfaces()).find((each) => hasAddress(each, own))?.name;
    const peers = members.map((each) => each.own).filter((each) => each !== own);
    const ports = Object.keys(HOST_PORTS[lab]);
    const faults = peers.flatMap((peer) =>
      ports.flatMap((port) => peerFaults(firewall, { own, device, peer, port })),
    );
    return onHost(on, distinct(faults)).map((each) => ({
      ...each,
      what: `on ${name}, ${each.what}`,
    }));
  };
  return (
    await Promise.all(members.map(({ host, own }) => judged(host, faultsOn(host, own))))
  ).flat();
}
