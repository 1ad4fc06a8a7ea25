import {
  type AskMachine,
  type Endpoint,
  endpointOf,
  expectedTraces,
  type Machine,
  nameOfMachine,
  type Reach,
  reachIn,
  reachScript,
  resourcesOn,
  showsTrace,
  TRACES,
} from "../../components/host/index.ts";
import {
  DOCKER_PROVIDER,
  EtcdMemberRecord,
  EtcdQuorumRecord,
  LOOPBACK_HOST,
  PORTS,
  type StoredResource,
  SwarmNodeRecord,
} from "../../components/internal/index.ts";
import type { MissingMachine } from "./missingMachines.ts";
import { referenceTo } from "./state.ts";

// Decides whether a machine is lost. The workstation's own silence proves nothing: the fault may be
// in the workstation's network.

export interface LossVerdict {
  /** `unwitnessed` leaves the decision to a person. */
  readonly kind: "lost" | "alive" | "unwitnessed";
  readonly reason: string;
}

export interface Inquiry {
  /** In plain text. */
  readonly state: readonly StoredResource[];
  /** The recorded machines that nobody has declared lost. */
  readonly survivors: readonly Machine[];
  readonly ask: AskMachine;
}

export function judgeLoss(machine: MissingMachine, inquiry: Inquiry): Promise<LossVerdict> {
  if (machine.isReplaced)
    return Promise.resolve({ kind: "lost", reason: "Pulumi has replaced its VM" });
  return machine.response.kind === "other key"
    ? askMachineItself(machine, inquiry)
    : askSurvivors(machine, inquiry);
}

/** People rotate host keys, so another machine is one that also lacks the stack's objects. */
async function askMachineItself(machine: Machine, { state, ask }: Inquiry): Promise<LossVerdict> {
  const otherKey = `${endpointOf(machine)} has another host key`;
  const expected = expectedTraces(machine, withoutOtherEngines(machine, state));
  const isSame =
    expected.length === 0
      ? new Error("the stack has no object there to look for")
      : showsTrace(await ask(machine, TRACES, "any host key"), expected);
  if (isSame instanceof Error)
    return {
      kind: "unwitnessed",
      reason: `${otherKey}, but may be the same machine: ${isSame.message}`,
    };
  return isSame
    ? { kind: "alive", reason: `${otherKey}, but knows ids of this stack's objects` }
    : { kind: "lost", reason: `${otherKey}, and nothing of this stack` };
}

/** The address may have gone to another of the stack's hosts. */
function withoutOtherEngines(machine: Machine, state: readonly StoredResource[]): StoredResource[] {
  const own = resourcesOn(machine, state);
  const others = state.filter((each) => each.type === DOCKER_PROVIDER && !own.includes(each));
  const references = others.map(referenceTo);
  return state.filter(({ provider = "" }) => !references.includes(provider));
}

/** Something that answers may be a successor at the same address, and so is only a doubt. */
async function askSurvivors(
  machine: Machine,
  { state, survivors, ask }: Inquiry,
): Promise<LossVerdict> {
  const endpoints = endpointsOf(machine, state);
  const testimonies = await Promise.all(
    (endpoints.length > 0 ? survivors : []).map(async (survivor) => {
      const printed = await ask(survivor, reachScript(endpoints));
      const reachOf = (each: Endpoint): Reach =>
        typeof printed === "string" ? reachIn(printed, each) : "unclear";
      return { survivor, reachOf };
    }),
  );
  for (const { survivor, reachOf } of testimonies) {
    const answering = endpoints.find((each) => ["open", "refused"].includes(reachOf(each)));
    if (answering)
      return {
        kind: "unwitnessed",
        reason: `${nameOfMachine(survivor, state)} still gets an answer from ${answering.address}`,
      };
  }
  const witness = testimonies.find(({ survivor, reachOf }) => {
    const proven = provenEndpoints(survivor, machine, state);
    return proven.length > 0 && proven.every((each) => reachOf(each) === "silent");
  });
  if (!witness)
    return {
      kind: "unwitnessed",
      reason: "no host that shares a swarm or etcd with that machine could confirm the loss",
    };
  const name = nameOfMachine(witness.survivor, state);
  return { kind: "lost", reason: `${name} cannot reach that machine either` };
}

function endpointsOf(machine: Machine, state: readonly StoredResource[]): Endpoint[] {
  const { address, port } = machine;
  const ofClusters = resourcesOn(machine, state).flatMap(clusterEndpointsOf);
  // A forwarded port of the workstation means something else on any other host.
  return [{ address, port }, ...ofClusters].filter((each) => !LOOPBACK_HOST.test(each.address));
}

function clusterEndpointsOf(script: StoredResource): Endpoint[] {
  const member = EtcdMemberRecord.read(script);
  if (member) return [{ address: member.address, port: member.peerPort }];
  const node = SwarmNodeRecord.read(script);
  return node
    ? [PORTS.gossip, PORTS.managers].map((port) => ({ address: node.address, port }))
    : [];
}

/**
 * Returns the endpoints of `machine` in the clusters that `survivor` has joined too. Silence on any
 * other path proves nothing, because a firewall may always have dropped these packets.
 */
function provenEndpoints(
  survivor: Machine,
  machine: Machine,
  state: readonly StoredResource[],
): Endpoint[] {
  const clusters = resourcesOn(survivor, state).flatMap((each) => joinedCluster(each, state) ?? []);
  return resourcesOn(machine, state)
    .filter((script) => clusters.some((cluster) => cluster === joinedCluster(script, state)))
    .flatMap(clusterEndpointsOf);
}

/** Returns the swarm's URN, or etcd's token, if the script's host is known to have joined. */
function joinedCluster(
  script: StoredResource,
  state: readonly StoredResource[],
): string | undefined {
  if (SwarmNodeRecord.read(script)) return script.parent;
  const member = EtcdMemberRecord.read(script);
  if (!member) return undefined;
  // The script of a founding member succeeds before the member has reached any peer.
  const hasHadQuorum = EtcdQuorumRecord.readAll(state).some(
    ({ members, token }) => token === member.token && members.includes(member.memberName),
  );
  return hasHadQuorum ? member.token : undefined;
}
