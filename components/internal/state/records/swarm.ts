import { added, type Field, flag, list, number, optional, text } from "../fields.ts";
import { defineRecord, type ValuesOf } from "../record.ts";
import { type StoredResource, stepNameOf } from "../resource.ts";
import { scriptRunOf } from "../scriptRun.ts";
import { FORMER_OWNER, OWNER } from "./script.ts";

const component = "SwarmCluster";
const ADDRESSES = { address: text("ADDRESS"), dataAddress: added(text("DATA_ADDRESS"), undefined) };
const CLUSTER = text("CLUSTER");
const JOIN = text("JOIN");

/** node.sh describes the variables. The first manager has neither `join` nor `clusterId`. */
export const SwarmNodeRecord = defineRecord({
  component,
  fields: {
    ...ADDRESSES,
    dataPort: added(number("DATA_PORT"), undefined),
    pools: list("POOLS", " "),
    poolPrefix: added(number("POOL_PREFIX"), undefined),
    join: optional(JOIN),
    clusterId: optional(CLUSTER),
    removedId: optional(text("REMOVED")),
  },
  convert: ({ address, dataAddress = address, pools, join, clusterId, removedId = "" }, step) => {
    const { output = "" } = scriptRunOf(step);
    return {
      id: /^node ([a-z0-9]{25})$/m.exec(output)?.[1],
      clusterId: clusterId ?? /^cluster (\w+)$/m.exec(output)?.[1],
      isFirstManager: join === undefined,
      address,
      dataAddress,
      pools,
      removedId,
    };
  },
});
export type SwarmNodeRecord = ValuesOf<typeof SwarmNodeRecord>;

/** Once read, `owner` is the name under which the stack is on a node's list (stacks.sh). */
export const SwarmStackRecord = defineRecord({
  component,
  fields: { owner: OWNER, stack: added(text("STACK"), ""), formerOwner: FORMER_OWNER },
  convert: ({ owner, stack, formerOwner }) => ({ owner: owner || stack, formerOwner }),
});

/** The networks that a swarm or an overlay has avoided at its creation (nodeNetworks.sh). */
export const NodeNetworksRecord = defineRecord({
  fields: { nodeNetworks: list("NODE_NETWORKS", " ") },
});

/** network.sh describes the variables. */
export const SwarmNetworkRecord = defineRecord({
  component: "SwarmNetwork",
  fields: {
    isEncrypted: added(flag("ENCRYPTED"), false),
    isEncryptedByDefault: added(flag("ENCRYPTED_BY_DEFAULT"), false),
  },
});
export type SwarmNetworkRecord = ValuesOf<typeof SwarmNetworkRecord>;

/** rejoin.sh describes the variables. */
export const SwarmRejoinRecord = defineRecord({
  component,
  step: /-rejoin-of-.+-\d+$/,
  fields: { ...ADDRESSES, join: JOIN, token: text("TOKEN") },
});

/** handover.sh describes the variable. */
export const SwarmHandoverRecord = defineRecord({
  component,
  step: /-handover-to-.+-\d+$/,
  fields: { stayingIds: list("NODES", "\n") },
});

export interface ListedNode {
  readonly id: string;
  readonly nodeName: string;
  readonly role: string;
}

export interface RecordedNode extends ListedNode {
  readonly availability: string;
}

/** A line of NODES ends with the node's labels, which no later run reads. */
const NODES: Field<
  readonly (ListedNode & { readonly settings: readonly string[] })[],
  RecordedNode[]
> = {
  variable: "NODES",
  write: (nodes) =>
    nodes
      .map(({ id, nodeName, role, settings }) => [id, nodeName, role, ...settings].join(" "))
      .join("\n"),
  read: (lines) =>
    [...lines.matchAll(/^(\w+) (\S+) (manager|worker) (\w+)/gm)].map(
      ([, id = "", nodeName = "", role = "", availability = ""]) => ({
        id,
        nodeName,
        role,
        availability,
      }),
    ),
};

/** The nodes that a run of roles.sh has kept in the swarm. */
export const SwarmRolesRecord = defineRecord({
  component,
  step: /-roles$/,
  fields: { clusterId: CLUSTER, nodes: NODES, leaverIds: added(list("LEAVERS", " "), []) },
});

/** The step `SWARM-role-of-NODE`, which every node but the first manager has. */
export const SwarmRoleRecord = defineRecord({ component, fields: { role: text("ROLE") } });

interface StoredMount {
  readonly Type: "volume" | "bind" | "tmpfs";
  readonly Source?: string;
  readonly Target: string;
  readonly ReadOnly?: boolean;
}

interface StoredSpec {
  readonly Name: string;
  readonly TaskTemplate: {
    readonly ContainerSpec: {
      readonly Image: string;
      readonly Mounts?: readonly StoredMount[];
    };
  };
}

/** service.sh describes the variables. */
export const SwarmServiceRecord = defineRecord({
  component: "SwarmService",
  fields: { owner: OWNER, formerOwner: FORMER_OWNER, spec: text("SPEC") },
  convert: (service) => {
    const { Name: serviceName, TaskTemplate }: StoredSpec = JSON.parse(service.spec);
    const { Image: image, Mounts = [] } = TaskTemplate.ContainerSpec;
    const mounts = Mounts.map(({ Type, Source, Target, ReadOnly }) => ({
      type: Type,
      source: Source,
      target: Target,
      readOnly: ReadOnly,
    }));
    return { ...service, serviceName, image, mounts };
  },
});
export type SwarmServiceRecord = ValuesOf<typeof SwarmServiceRecord>;

/** Returns the nodes of a swarm's last update, or none if several swarms have that name. */
export function recordedNodesIn(state: readonly StoredResource[], swarm: string): RecordedNode[] {
  const [roles, ...namesakes] = state.filter((each) => stepNameOf(each) === `${swarm}-roles`);
  return namesakes.length > 0 ? [] : (SwarmRolesRecord.read(roles)?.nodes ?? []);
}

/** Returns the nodes of the last update that are not among the nodes `staying`. */
export const swarmLeaversIn = (
  state: readonly StoredResource[],
  swarm: string,
  staying: readonly string[],
): ListedNode[] =>
  recordedNodesIn(state, swarm).filter(({ nodeName }) => !staying.includes(nodeName));
