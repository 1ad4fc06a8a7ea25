import * as z from "zod";
import { InContainer, on, ProbedContainer, ProbeImages, Source, Target } from "./fields.ts";

const kind = <K extends string, F extends z.ZodRawShape>(name: K, fields: F) =>
  z.strictObject({
    /**
     * The check's id, unique within the environment: a tutorial row and a word, such as `8.3-dns`.
     */
    id: z.string(),
    /** The row of docs/reference/tutorial-coverage.md that the check proves, for example `8.3`. */
    row: z.string(),
    lab: z.string(),
    /** The check's title: a sentence, without a full stop, that is true when the check passes. */
    title: z.string(),
    kind: z.literal(name),
    ...fields,
  });

/**
 * The name of the etcd member on the host `on`.
 * @default - the host's name
 */
const member = z.string().optional();

const ContainerWithHost = z.strictObject({ container: z.string(), on: z.string() });

/**
 * A statement about a running environment, which `lab verify` tests from outside. Each kind of
 * check is implemented by a probe in lab/verify/checks/kinds.
 */
export const Check = z.discriminatedUnion("kind", [
  kind("answers", {
    container: z.string(),
    on,
    /**
     * The container's TCP port, which must respond at the host address and port that publish it.
     */
    port: z.int(),
    /**
     * The host address and port that publish the container's port. Omitted if Docker picks the host
     * port.
     */
    outside: z.strictObject({ address: z.string(), port: z.int() }).optional(),
  }),
  kind("attached", {
    container: z.string(),
    on,
    /**
     * The network that the container must be attached to. The container must have no other network.
     */
    network: z.string(),
    expect: z.enum(["address", "no address"]),
  }),
  kind("bridged", {
    container: z.string(),
    on,
    /** The network whose bridge must have the veth peer of the container's eth0 as a port. */
    network: z.string(),
  }),
  kind("certificates", {
    on: z.string(),
    member,
    /**
     * The address at which other hosts reach this host's etcd member. The member's certificate must
     * be valid for this address.
     */
    address: z.string(),
  }),
  kind("counts", {
    /** The place from which the HTTP requests are sent. Defaults to the workstation. */
    from: Source.optional(),
    to: Target,
    port: z.int(),
    /**
     * The number of concurrent GET requests. Every response must contain a different hit count, and
     * the counts must be consecutive unless other clients visit at the same time.
     */
    requests: z.int(),
  }),
  kind("dns", {
    from: InContainer,
    name: z.string(),
    /**
     * The container whose address the name must resolve to, or `unknown` if the name must not
     * resolve.
     */
    expect: z.union([InContainer, z.literal("unknown")]),
  }),
  kind("driver", {
    at: InContainer,
    /**
     * The expected driver of the container's network: `bridge`, `host`, `null`, `overlay` or
     * `macvlan`.
     */
    expect: z.string(),
  }),
  kind("duplicate", {
    on: z.string(),
    network: z.string(),
    /**
     * The name of a container on another host. The engine on host `on` must refuse a second
     * container with this name, and the attempt must leave nothing behind.
     */
    container: z.string(),
    /** The host that runs the original container, whose name the check tries to use again. */
    holder: z.string(),
  }),
  kind("environment", { container: z.string(), on, variable: z.string(), expect: z.string() }),
  kind("http", {
    from: Source,
    to: Target,
    port: z.int(),
    /** True if the request goes to the host's port that publishes `port` of the container `to`. */
    isPublished: z.literal(true).optional(),
    /** @default "/" */
    path: z.string().optional(),
    /** @default 200 */
    status: z.int().optional(),
    /** A regular expression that the body must match. */
    expect: z.string(),
  }),
  kind("interface", {
    at: Source,
    interface: z.string(),
    /**
     * With `absent`, the interface must not exist. With `up`, the interface and its veth peer (if
     * any) must be up, and `address` (with prefix length) must be the interface's only IPv4
     * address.
     */
    expect: z.union([
      z.strictObject({ state: z.literal("absent") }),
      z.strictObject({ state: z.literal("up"), address: z.string() }),
    ]),
  }),
  kind("interfaces", {
    at: Source,
    /**
     * The expected names of all interfaces, or `host` if the interfaces must be the same as the
     * host's.
     */
    expect: z.union([z.array(z.string()), z.literal("host")]),
  }),
  kind("macvlan", {
    container: z.string(),
    on,
    /** The host interface that must be the macvlan parent of the container's eth0. */
    parent: z.string(),
    /**
     * The expected macvlan mode of the container's eth0 (see ip-link(8)). The check also requires
     * that eth0 and the parent interface have different MAC addresses.
     */
    expect: z.enum(["bridge", "private", "vepa"]),
  }),
  kind("namesake", {
    on: z.string(),
    network: z.string(),
    /**
     * The name of a container on another host. The engine on host `on` must accept a second
     * container with this name, which the check then removes.
     */
    container: z.string(),
    /** The host that runs the original container, whose name the check uses a second time. */
    holder: z.string(),
    /**
     * An existing container that is attached to the network, on the host where the check creates a
     * second container with the same name (`on`). The check uses this container's image for the
     * duplicate, and runs the DNS lookup inside this container.
     */
    like: z.string(),
  }),
  kind("ping", {
    from: Source,
    to: Target,
    /**
     * The size of the ping's payload, in bytes.
     * @default - ping's default, 56
     */
    size: z.int().optional(),
    /**
     * The address of each container's host, by host name, for a ping across an overlay network. If
     * set, the packet is sized to fill the network's MTU, and `size` is ignored.
     * @default - none
     */
    between: z.record(z.string(), z.string()).optional(),
    expect: z.enum(["reply", "silence"]),
    /** For hosts without ping. The `lab` command fills this field in from the Pulumi state. */
    images: ProbeImages.optional(),
  }),
  kind("private", {
    /**
     * The container whose address must be in a private range (RFC 1918). Outbound traffic from a
     * private address goes through NAT.
     */
    container: z.string(),
    on,
  }),
  kind("process", {
    on: z.string(),
    member,
    program: z.string(),
    /** Arguments that must be on the member's command line, one argument per element. */
    expect: z.array(z.string()),
  }),
  kind("published", {
    container: z.string(),
    on,
    /** The complete list of the container's published ports, each as `ADDRESS:PORT->PORT/tcp`. */
    expect: z.array(z.string()),
  }),
  kind("quorum", {
    on: z.string(),
    member,
    /**
     * The client URL of every etcd member, by member name. Seen from host `on`, the cluster must
     * list all these members, and a quorum of the members must respond.
     */
    members: z.record(z.string(), z.string()),
  }),
  kind("reach", {
    from: ProbedContainer,
    /** The connection's target: a container, or an address or DNS name from the user's settings. */
    to: z.union([ProbedContainer, z.strictObject({ address: z.string() })]),
    port: z.int(),
    expect: z.enum(["open", "blocked"]),
    /** The DNS name that programs in the sending container use for the target container. */
    name: z.string().optional(),
    /** Not read. The outputs of 1.3.0 and earlier have the address of the target's host here. */
    targetHost: z.string().optional(),
    /**
     * The image ids for the probe containers. The stack's outputs omit this field; the `lab`
     * command fills it in from the Pulumi state.
     */
    images: ProbeImages.optional(),
  }),
  kind("ready", {
    container: z.string(),
    on,
    /** True if the check also passes when the container has exited with code 0. */
    isOneOff: z.boolean(),
  }),
  kind("shared", {
    network: z.string(),
    /** The hosts whose engines must all report the same id for the network. */
    hosts: z.array(z.string()),
  }),
  kind("stack", {
    at: InContainer,
    /**
     * `own` if the container must have a separate network namespace, `host` if it must use the
     * host's.
     */
    expect: z.enum(["own", "host"]),
  }),
  kind("store", {
    on: z.string(),
    /**
     * The cluster store URL and the advertised address that the host's engine must be configured
     * with.
     */
    expect: z.strictObject({ store: z.string(), advertise: z.string() }),
  }),
  kind("stored", {
    on: z.string(),
    member,
    /**
     * The network to look up in etcd. The stored id must equal the id that the host's engine
     * reports.
     */
    network: z.string(),
  }),
  kind("swarmNetwork", {
    /** The host name of the swarm manager that the check queries. */
    on: z.string(),
    network: z.string(),
    expect: z.strictObject({ subnet: z.string(), attachable: z.boolean() }),
  }),
  kind("swarmNodes", {
    /** The host name of the swarm manager that the check queries. */
    on: z.string(),
    /**
     * The expected role of every swarm node, by host name. All nodes must also be ready and active,
     * and the managers must reach each other.
     */
    expect: z.record(z.string(), z.enum(["manager", "worker"])),
    /** The labels that the swarm nodes must have, by host name. */
    labels: z.record(z.string(), z.record(z.string(), z.string())).optional(),
  }),
  kind("swarmService", {
    /** The host name of the swarm manager that the check queries. */
    on: z.string(),
    service: z.string(),
    /** The hosts that must each run one task of the swarm service. No other host may run a task. */
    expect: z.array(z.string()),
  }),
  kind("tcp", { from: Source, to: Target, port: z.int(), expect: z.enum(["open", "closed"]) }),
  kind("versions", {
    /**
     * The hosts that must all run the same etcd version. That version must support etcd's v2 API.
     */
    hosts: z.array(z.string()),
    /**
     * The name of each host's etcd member, by host name.
     * @default - the hosts' names
     */
    memberNames: z.record(z.string(), z.string()).optional(),
  }),
  kind("vxlan", { from: ContainerWithHost, to: ContainerWithHost, network: z.string() }),
]);
export type Check = z.output<typeof Check>;

export type CheckOf<K extends Check["kind"]> = Extract<Check, { kind: K }>;
