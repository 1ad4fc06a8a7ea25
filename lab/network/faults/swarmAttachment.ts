import {
  type Advice,
  type Finding,
  markAsDeliberate,
  markAsGuess,
  markAsPlaced,
  problem,
  runOn,
  type Shell,
  sh,
  withHostInFixes,
} from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { type SwarmSelf, swarmNodes, swarmRole, swarmSelf } from "../../hosts/swarm.ts";

// Finds the states of a swarm in which `docker start` cannot attach a container to an overlay.

/** The engine's error if the managers have taken its request, and have not assigned the network. */
const NOT_ASSIGNED = /attaching to network failed.*deadline exceeded/;
/** The engine's error at the start after such a timeout. */
const NOT_FOUND = /network [a-z0-9]{25} not found/;
/** The engine's error if no manager with a quorum has taken its request. */
const NOT_TAKEN = /Could not attach to network.*deadline/;

interface SwarmHost {
  readonly host: ObservedHost;
  readonly self: SwarmSelf;
}

/**
 * Returns why the swarm keeps a stopped container on `host` from starting, and the fixes in their
 * order. `hosts` are the hosts that can be asked, among which may be no manager.
 */
export async function swarmAttachmentFaults(
  hosts: readonly ObservedHost[],
  host: ObservedHost,
  container: Container,
): Promise<Finding[]> {
  if (container.details.isRestarting || !(await mayNeedSwarm(host, container))) return [];
  const self = await swarmSelf(host.session);
  if (!self || self.state === "inactive") return [];
  if (self.state === "locked") return [lockedFault(host)];

  const others = await inSwarms(hosts.filter(({ on }) => on !== host.on));
  const managers = [{ host, self }, ...others].filter((each) => each.self.isManager);
  for (const { host: manager } of managers) {
    const nodes = await ignoreProbeError(swarmNodes(manager.session));
    const node = nodes?.find(({ id }) => id === self.nodeId);
    if (!node) continue;
    // The managers schedule an attachment like a task, so `pause` stops it as `drain` does.
    if (node.availability === "active") return [];
    const what = `the swarm node ${host.name} is set to ${node.availability}, so ${container.name} cannot attach to an overlay`;
    const fault = availabilityFault(what, runOn(manager.on, activateCommand(self)));
    return [markAsDeliberate(fault), ...startFaults(host, container)];
  }

  const locked = others.filter(
    ({ self: { state, address } }) => state === "locked" && self.managers.includes(address),
  );
  if (locked.length > 0) return locked.map((each) => lockedFault(each.host));
  return faultsWithoutManager({ host, self }, container);
}

/** Only a manager knows a node's availability, so the only evidence is the container's error. */
function faultsWithoutManager({ host, self }: SwarmHost, container: Container): Finding[] {
  const [address] = self.managers;
  if (address === undefined) return [];
  const { error } = container.details;
  const doubt = `no manager was asked, so add --host for the manager at ${address}`;
  if (self.state === "pending") return [noQuorumFault(host, self)];
  if (NOT_TAKEN.test(error))
    return [
      markAsGuess(noQuorumFault(host, self), "no manager with a quorum could be asked"),
      ...startFaults(host, container),
    ];
  if (self.isManager || !(NOT_ASSIGNED.test(error) || NOT_FOUND.test(error))) return [];
  const what = `the swarm node ${host.name} may be set to drain or pause: the managers did not attach ${container.name} to an overlay`;
  const fault = availabilityFault(what, runOn(address, activateCommand(self)));
  return [markAsGuess(fault, doubt), ...startFaults(host, container)];
}

/** A worker does not list the overlays of its stopped containers. */
export const hasUnlistedOverlay = async (
  host: ObservedHost,
  container: Container,
): Promise<boolean> =>
  (await hasUnlistedNetwork(host, container)) && (await swarmRole(host.session)) === "worker";

async function hasUnlistedNetwork(
  { session }: ObservedHost,
  { addresses }: Container,
): Promise<boolean> {
  const listed = await ignoreProbeError(session.networks());
  return Object.keys(addresses).some((name) => !listed?.has(name));
}

async function mayNeedSwarm(host: ObservedHost, container: Container): Promise<boolean> {
  if (await hasUnlistedNetwork(host, container)) return true;
  const listed = await ignoreProbeError(host.session.networks());
  return Object.keys(container.addresses).some((name) => listed?.get(name)?.scope === "swarm");
}

async function inSwarms(hosts: readonly ObservedHost[]): Promise<SwarmHost[]> {
  const asked = hosts.map(async (host) => {
    const self = await swarmSelf(host.session);
    return self ? [{ host, self }] : [];
  });
  return (await Promise.all(asked)).flat();
}

export const lockedFault = ({ name, on }: ObservedHost): Finding =>
  problem(
    "swarm-locked",
    `the swarm manager ${name} has restarted with autolock, and attaches no container to an overlay until it is unlocked`,
    { fix: runOn(on, sh`docker swarm unlock`), caution: "the command asks for the unlock key" },
  );

const noQuorumFault = ({ name }: ObservedHost, { managers }: SwarmSelf): Finding =>
  problem(
    "swarm-managers",
    `${name} reaches no swarm manager with a quorum, and so attaches no container to an overlay`,
    markAsPlaced(
      sh`start the managers at ${managers}, and on those with autolock run docker swarm unlock`,
    ),
  );

const activateCommand = ({ nodeId }: SwarmSelf): Shell =>
  sh`docker node update --availability active ${nodeId}`;

const availabilityFault = (what: string, fix: Shell): Finding =>
  problem("swarm-availability", what, {
    fix,
    caution:
      "the node takes tasks again; if a SwarmCluster declares the availability, change it there too",
  });

const startFaults = ({ on }: ObservedHost, container: Container): Finding[] =>
  withHostInFixes(on, [
    problem(
      "container-stopped",
      `the container ${container.name} is not running`,
      startAdvice(container),
    ),
  ]);

/**
 * After an attachment has timed out, the engine does not ask the managers at the next start. That
 * start fails, or picks an address that another host may use. Only the start after that asks again.
 */
export function startAdvice({ name, details }: Container): Shell | Advice {
  if (!NOT_ASSIGNED.test(details.error)) return sh`docker start ${name}`;
  return {
    fix: sh`docker start ${name}; docker restart ${name}`,
    caution: "the first command may fail, and only clears the attachment that has timed out",
  };
}
