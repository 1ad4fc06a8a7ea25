import { hostPortsOf, isClusterLab, peerFaults } from "../../../components/host/index.ts";
import {
  distinctFindings,
  type Finding,
  problem,
  runOn,
  sh,
  withHostInFixes,
} from "../../../components/internal/index.ts";
import { portOf } from "../../hosts/etcd.ts";
import { listeners } from "../../hosts/listeners.ts";
import { netnsExecOfProcess } from "../../hosts/netnsExec.ts";
import { hasAddress, observe } from "../../hosts/observe.ts";
import { ignoreProbeError, ProbeError } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { hostNodeOf, memberNodeOf } from "../declared/outputs.ts";
import type { EnvironmentContext } from "./context.ts";
import { findingsOrSkipped } from "./unseen.ts";

/**
 * Reports programs that listen on a port that should be closed. Searches the network namespace of
 * every process in the container `name`.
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
  // Ignore a process whose sockets cannot be listed, because it may have exited since `docker top`.
  const queries = pids.map((pid) =>
    ignoreProbeError(listeners(session, port, netnsExecOfProcess(Number(pid)))),
  );
  const found = (await Promise.all(queries)).filter((each) => each !== undefined);
  if (found.length === 0)
    throw new ProbeError(`the sockets of ${name} could not be listed: listing needs root and ss`);
  return [...new Set(found.flat())].map((program) => {
    const what = `${program} listens on port ${port}, where the lab expects no listener`;
    return problem("port-listener", what, runOn(on, sh`docker restart ${name}`));
  });
}

/**
 * Reports firewall rules that block the ports that a cluster lab needs between its hosts. The
 * function does not query Docker, because an engine hangs while its cluster store has no quorum.
 */
export async function hostPortFaults(
  { outputs, hosts }: EnvironmentContext,
  lab: string,
): Promise<Finding[]> {
  if (!isClusterLab(lab)) return [];
  const members = hosts.flatMap((host) => {
    const own =
      host.on === undefined ? undefined : hostNodeOf(outputs.topology, host.on)?.facts.address;
    return own === undefined ? [] : { host, own };
  });
  const faultsOn = async ({ session, name, on }: ObservedHost, own: string): Promise<Finding[]> => {
    const seen = observe(session);
    const firewall = await seen.firewall();
    if (!firewall) return [];
    const device = (await seen.interfaces()).find((each) => hasAddress(each, own))?.name;
    const peers = members.map((each) => each.own).filter((each) => each !== own);
    const { client, peer: peerUrl } = memberNodeOf(outputs.topology, on)?.facts ?? {};
    const etcdPorts = { clientPort: portOf(client), peerPort: portOf(peerUrl) };
    const ports = Object.keys(hostPortsOf(lab, etcdPorts));
    const faults = peers.flatMap((peer) =>
      ports.flatMap((port) => peerFaults(firewall, { own, device, peer, port })),
    );
    return withHostInFixes(on, distinctFindings(faults)).map((each) => ({
      ...each,
      what: `on ${name}, ${each.what}`,
    }));
  };
  const faultsByHost = await Promise.all(
    members.map(({ host, own }) => findingsOrSkipped(host, faultsOn(host, own))),
  );
  return faultsByHost.flat();
}
