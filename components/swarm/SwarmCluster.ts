import * as pulumi from "@pulumi/pulumi";
import { lastRunOf, type Variables } from "../host/access/lastRun.ts";
import { refuseDeadSwarmLeavers } from "../host/access/leavers.ts";
import { peerVariables } from "../host/docker/peers.ts";
import { installationOn } from "../host/engine/installations.ts";
import { PortGuard } from "../host/guard/PortGuard.ts";
import { HostScript } from "../host/HostScript.ts";
import { clusterAddressOf, type Host, isGone, type SshHost } from "../host/machines/host.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated, gatedExceptInPreview, withoutDependencies } from "../internal/pulumi/gated.ts";
import { noteHarmless } from "../internal/pulumi/independent.ts";
import { logWarning } from "../internal/pulumi/log.ts";
import { stackOwner } from "../internal/pulumi/ownLabels.ts";
import { refusal, valueIfKnown } from "../internal/pulumi/sdk.ts";
import { valuesAfter } from "../internal/shell/facts.ts";
import { readScript, withoutComments } from "../internal/shell/scriptText.ts";
import { recordedState } from "../internal/state/fromSdk.ts";
import { formerOwnerOf } from "../internal/state/records/script.ts";
import {
  NodeNetworksRecord,
  recordedNodesIn,
  SwarmNodeRecord,
  SwarmRoleRecord,
  SwarmRolesRecord,
  SwarmStackRecord,
} from "../internal/state/records/swarm.ts";
import { wholeNumberProblem } from "../internal/util/numbers.ts";
import { PORTS } from "../internal/util/ports.ts";
import { describeNodeChange, describeRoleChanges } from "./cluster/changes.ts";
import { checkAddresses, hasPlainAddresses } from "./cluster/checkAddresses.ts";
import { checkJoin } from "./cluster/checkJoin.ts";
import { checkPools } from "./cluster/checkPools.ts";
import { declaredNodes } from "./cluster/declaredNodes.ts";
import { declareGuardsDone } from "./cluster/guardsDone.ts";
import { leaverIdsOf } from "./cluster/leavers.ts";
import { declareRejoin } from "./cluster/rejoin.ts";
import { findRemovedNodes } from "./cluster/removedNodes.ts";
import {
  addressPairOf,
  dataPortProblem,
  listedNodeOf,
  managersWarning,
  poolsProblem,
  type SwarmNode,
  type SwarmPlace,
  swarmProblem,
} from "./cluster/settings.ts";
import { hasSurvivingManager } from "./cluster/survivors.ts";

export type { SwarmNode };

export interface SwarmClusterArgs {
  /**
   * The nodes of the swarm: 1 to 7 managers and any number of workers. The first manager creates
   * the swarm, and the other nodes join through that manager. Changing the list adds, promotes,
   * demotes, drains or removes nodes of the running swarm, and a node is drained before it is
   * removed. A node whose host was lost joins again after `dockernet recover --lost`, and a first
   * manager on a new machine joins through another manager. A node whose host is marked
   * `gone` is removed from the swarm. A node that a person has joined stays.
   */
  readonly nodes: readonly SwarmNode[];
  /**
   * UDP port for container traffic (VXLAN), 1024 to 49151. Changing the port replaces the swarm.
   * @default 4789 (IANA's vxlan)
   */
  readonly dataPort?: pulumi.Input<number>;
  /**
   * IPv4 address pools for networks that set no subnet. Changing the pools replaces the swarm. New
   * pools that overlap a route or an address of a node are refused.
   * @default - the engine's 10.0.0.0/8; if a node has a network there, an unused /16 such as
   * 10.61.0.0/16
   */
  readonly pools?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Prefix length of each subnet that the swarm allocates from `pools`.
   * @default 24
   */
  readonly poolPrefix?: pulumi.Input<number>;
  /**
   * True to drop the packets that strangers send to the swarm's ports: 2377, 7946 and `dataPort`
   * (docs/guides/security.md).
   * @default true
   */
  readonly guardPorts?: boolean;
  /**
   * Further IPv4 addresses or subnets that `guardPorts` admits, such as the address of a node that a
   * person joins.
   * @default - none: only the nodes are admitted
   */
  readonly peers?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * The owner mark to store on each host, as `project/stack`. A stack with another `owner` is
   * refused.
   * @default - no mark
   */
  readonly owner?: pulumi.Input<string>;
  /**
   * How long to wait for a node to become ready, and for the tasks of a removed node to move to
   * other nodes, in seconds.
   * @default 60
   */
  readonly readyTimeoutSec?: number;
}

export interface SwarmOfHostsArgs extends Omit<SwarmClusterArgs, "nodes"> {
  /**
   * The hosts of the nodes, by the node's name. The first host is the only manager, and each node has
   * the `privateAddress` of its host, or else its SSH address. For other roles or labels, use `nodes`.
   */
  readonly hosts: Readonly<Record<string, SshHost>>;
}

const SWARM_ID = "[a-z0-9]{25}";
/**
 * The script that each host runs after its engine starts, to start containers that failed to attach
 * to a swarm network.
 */
export const REATTACH = withoutComments(
  readScript(new URL("cluster/reattach.sh", import.meta.url)),
);

/**
 * A cluster of Docker engines in Swarm mode. Managers keep the swarm's services and networks in a
 * built-in Raft store, and workers only run tasks. The join token is secret, and is only ever sent
 * in a request body. An even number of managers causes a warning. Each node waits for the
 * {@link DockerEngine} that the program has declared for its host.
 *
 * A node is refused and left unchanged if its engine uses a cluster store, live-restore or the
 * firewall backend nftables, if its engine is in a swarm that this component did not create, or if
 * its host does not have the node's address. A new address for a node is refused, with the steps
 * that move the node.
 *
 * Several stacks may declare the same swarm, with the same nodes and no `owner`. Deleting the
 * component makes each engine leave the swarm, unless another stack declares the node, or the engine
 * still has a container on a network of the swarm, or such a network of another stack. Managers also
 * stay for anybody else's services and networks.
 *
 * @example
 * ```ts
 * import { SwarmCluster } from "dockernet";
 *
 * const host = (address: string, hostKey: string) => ({ kind: "ssh", connection: { host: address, hostKey } }) as const;
 * const hosts = { node1: host("10.0.0.11", "ssh-ed25519 AAAA…"), node2: host("10.0.0.12", "ssh-ed25519 AAAA…") };
 * export const { clusterId } = new SwarmCluster("swarm", { hosts });
 * ```
 */
export class SwarmCluster extends pulumi.ComponentResource {
  /** Id of the swarm. Known once every node is ready and has its role. */
  readonly clusterId: pulumi.Output<string>;
  /** Id of each node in the swarm, by its name. Known once every node is ready and has its role. */
  readonly nodeIds: pulumi.Output<Record<string, string>>;
  /**
   * The size of the swarm as text, such as `3 managers, 5 nodes`. Known once every node is ready
   * and has its role.
   */
  readonly size: pulumi.Output<string>;
  /**
   * The host of the first manager.
   * @internal
   */
  readonly manager: Host;
  /**
   * The hosts of all other nodes.
   * @internal
   */
  readonly otherHosts: readonly Host[];

  constructor(
    name: string,
    args: SwarmOfHostsArgs | SwarmClusterArgs,
    options?: pulumi.ComponentResourceOptions,
  ) {
    super("dockernet:index:SwarmCluster", name, {}, componentOptions(options));
    const nodes = nodesOf(this, args);
    const enginesOf = ({ host }: SwarmNode) => [installationOn(host)?.resource ?? []].flat();
    const opts = pulumi.mergeOptions(options, { dependsOn: nodes.flatMap(enginesOf) });
    // If each step waited for all engines or guards, the state would grow with the square of the nodes.
    const optionsOn = (member: SwarmNode, ...after: pulumi.Resource[]) =>
      childOptions(options, { parent: this, dependsOn: [...enginesOf(member), ...after] });
    const { readyTimeoutSec = 60 } = args;
    checked(this, readyTimeoutSec, (seconds) => wholeNumberProblem("readyTimeoutSec", seconds));
    const validPlaces = checked(this, nodes.map(placeOf), swarmProblem);
    if (hasPlainAddresses(nodes)) noteHarmless(this, opts);
    const isGuarded = args.guardPorts !== false;
    const removedIds = valueIfKnown(validPlaces).then(async () => {
      await refuseDeadSwarmLeavers(
        name,
        nodes.map(({ nodeName }) => nodeName),
      );
      await checkAddresses(this, name, nodes, opts);
      return findRemovedNodes(this, name, nodes);
    });
    const accepted = removedIds.then(() => undefined);
    const places = gated(validPlaces, accepted);
    const addresses = places.apply((known) =>
      known.flatMap(({ address, dataAddress }) => [address, dataAddress ?? []].flat()),
    );
    const managers = nodes.filter(({ role }) => role === "manager");
    const warning = managersWarning(managers.filter(isAlive).length || 1);
    if (warning) logWarning(`swarm ${name}: ${warning}`, this);
    const [first, ...otherManagers] = managers;
    if (!first) throw refusal("expected at least one member", this);
    this.manager = first.host;
    this.otherHosts = nodes.filter((each) => each !== first).map(({ host }) => host);

    const port = checked(this, args.dataPort ?? PORTS.vxlan, dataPortProblem);
    const pools = checked(
      this,
      { pools: args.pools ?? [], poolPrefix: args.poolPrefix ?? 24 },
      ({ pools, poolPrefix }) => poolsProblem(pools, poolPrefix),
    );
    const shape = {
      dataPort: port,
      pools: pools.apply((known) => known.pools),
      poolPrefix: pools.apply((known) => known.poolPrefix),
    };
    const identity = SwarmNodeRecord.variables("dataPort", "pools", "poolPrefix");
    const firstRecord = SwarmNodeRecord.write({ ...shape, ...addressPairOf(first) });
    const checkedPools = accepted.then(() =>
      checkPools(
        this,
        name,
        {
          nodes,
          first,
          pools: shape.pools,
          identity,
          variables: firstRecord,
        },
        opts,
      ),
    );
    const members = nodes
      .filter(isAlive)
      .flatMap(addressesOf)
      .map((address) => gated(address, checkedPools.then(Boolean)));
    const guardOf = (member: SwarmNode) => {
      const cluster = {
        kind: "swarm",
        nodes: members,
        peers: args.peers ?? [],
        dataPort: port,
      } as const;
      const guarded = { ...cluster, host: member.host, addresses: addressesOf(member) };
      return new PortGuard(`${name}-guard-of-${member.nodeName}`, guarded, optionsOn(member));
    };
    const guards = new Map((isGuarded ? nodes : []).map((member) => [member, guardOf(member)]));
    const afterGuards = declareGuardsDone(this, name, guards);
    const owner = pulumi.output(args.owner ?? "");
    const stack = stackOwner();
    const PEERS = addresses.apply((known) => peerVariables(known).PEERS);
    const sharedVariablesOf = ({ nodeName, host }: SwarmNode) => {
      const last = lastRunOf(`${name}-${nodeName}`, host, this).then(SwarmStackRecord.read);
      const formerOwner = owner.apply(async (known) => formerOwnerOf(known || stack, await last));
      return { ...SwarmStackRecord.write({ owner, stack, formerOwner }), PEERS };
    };
    const rejoined = accepted.then(async () => {
      const step = await declareRejoin({
        cluster: this,
        name,
        nodes,
        first,
        readyTimeoutSec,
        variables: sharedVariablesOf(first),
        clusterOptions: opts,
        stepOptions: childOptions(opts, { parent: this, dependsOn: afterGuards(first) }),
      });
      return [step?.done];
    });
    const node = (member: SwarmNode, variables: Variables, expected: string) =>
      new HostScript(
        `${name}-${member.nodeName}`,
        {
          host: member.host,
          script: new URL("cluster/node.sh", import.meta.url),
          variables: { ...sharedVariablesOf(member), ...variables },
          helpers: { REATTACH },
          identity,
          livesOn: [],
          spansHosts: member === first,
          determinedBy: SwarmNodeRecord.variables(
            "join",
            "clusterId",
            "address",
            "dataAddress",
            "removedId",
          ),
          expected,
          secretOutput: member === first,
          describeChange: (change) => describeNodeChange(change, member.nodeName),
          ...(member === first && { hasExisted: hasSurvivingManager(this, name, otherManagers) }),
        },
        optionsOn(member, ...afterGuards(member)),
      ).stdout;
    const created = node(
      first,
      // The script variable NODES lists all swarm nodes, so that adding a node reruns the first
      // manager's script, which prints the current join token.
      {
        ...firstRecord,
        ...NodeNetworksRecord.write({ nodeNetworks: pulumi.output(checkedPools) }),
        OTHERS: gated(addressList(otherManagers.filter(isAlive)), rejoined),
        NODES: addressList(nodes),
      },
      `cluster ${SWARM_ID}|token SWMTKN-1-[a-z0-9]+-[a-z0-9]+|node ${SWARM_ID}`,
    );
    const printed = (word: string) => created.apply((text) => wordAfter(text, word));
    const cluster = pulumi.unsecret(printed("cluster"));
    const joinVariables = (member: SwarmNode) => {
      const join = { node: member, manager: first, clusterId: cluster, dataPort: port };
      const token = gated(printed("token"), checkJoin(this, name, join));
      const record = SwarmNodeRecord.write({
        ...shape,
        ...addressPairOf(member),
        join: first.address,
        clusterId: cluster,
        removedId: removedIds.then((ids) => ids.get(member.nodeName) ?? ""),
      });
      return { ...record, TOKEN: pulumi.secret(token) };
    };
    const ids = nodes.map((member) =>
      member === first
        ? pulumi.unsecret(printed("node"))
        : node(member, joinVariables(member), `node ${SWARM_ID}`).apply((text) =>
            wordAfter(text, "node"),
          ),
    );
    const listedNodes = pulumi
      .all(ids)
      .apply((all) =>
        nodes.flatMap((each, index) => (isAlive(each) ? listedNodeOf(all[index] ?? "", each) : [])),
      );
    const roles = new HostScript(
      `${name}-roles`,
      {
        host: first.host,
        script: new URL("cluster/roles.sh", import.meta.url),
        variables: {
          ...SwarmRolesRecord.write({
            clusterId: cluster,
            nodes: listedNodes,
            leaverIds: leaverIdsOf(this, name, nodes, first),
          }),
          WITHIN: String(readyTimeoutSec),
        },
        expected: "[0-9]+ managers, [0-9]+ nodes",
        spansHosts: true,
        describeChange: async (change) =>
          describeRoleChanges(
            change,
            recordedNodesIn(await recordedState(), name),
            nodes.filter(isAlive),
          ),
      },
      optionsOn(first),
    );
    const demoted = nodes
      .filter((member) => member !== first)
      .map(
        (member) =>
          new HostScript(
            `${name}-role-of-${member.nodeName}`,
            {
              host: member.host,
              script: new URL("cluster/demoted.sh", import.meta.url),
              variables: {
                ...SwarmRoleRecord.write({ role: member.role ?? "worker" }),
                REPAIRS: roles.repairs.then(String),
                WITHIN: String(readyTimeoutSec),
              },
            },
            optionsOn(member, roles.command),
          ).stdout,
      );

    // The step of the roles depends on every node, and so orders a destroy for the swarm's users.
    this.size = gated(roles.stdout, withoutDependencies(demoted));
    this.clusterId = gatedExceptInPreview(cluster, this.size);
    this.nodeIds = gatedExceptInPreview(
      withoutDependencies(pulumi.all(ids)).apply((all) =>
        Object.fromEntries(nodes.map(({ nodeName }, index) => [nodeName, all[index] ?? ""])),
      ),
      this.size,
    );
    declaredNodes().add(nodes, this.clusterId);
    this.registerOutputs({ clusterId: this.clusterId, nodeIds: this.nodeIds, size: this.size });
  }
}

function nodesOf(
  cluster: pulumi.Resource,
  { hosts, nodes }: Partial<SwarmOfHostsArgs & SwarmClusterArgs>,
): readonly SwarmNode[] {
  if (nodes && !hosts) return nodes;
  if (nodes || !hosts) throw refusal("expected either the argument hosts or nodes", cluster);
  return Object.entries(hosts).map(([nodeName, host], index) => ({
    nodeName,
    host,
    address: clusterAddressOf(host),
    role: index === 0 ? "manager" : "worker",
  }));
}

const isAlive = ({ host }: SwarmNode): boolean => !isGone(host);

const addressesOf = (node: SwarmNode): pulumi.Input<string>[] => Object.values(addressPairOf(node));

const addressList = (nodes: readonly SwarmNode[]): pulumi.Output<string> =>
  pulumi.all(nodes.map(({ address }) => address)).apply((known) => known.join(" "));

const placeOf = ({ host: _, ...place }: SwarmNode): SwarmPlace => place;

/** Returns an empty string if no line begins with `word`, as in a preview with Pulumi's mocks. */
const wordAfter = (text: string, word: string): string => valuesAfter(text, word)[0]?.trim() ?? "";
