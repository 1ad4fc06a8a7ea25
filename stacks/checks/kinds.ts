import * as z from "zod";
import { InContainer, on, Probed, ProbeImages, Source, Target } from "./fields.ts";

const kind = <K extends string, F extends z.ZodRawShape>(name: K, fields: F) =>
  z.strictObject({
    /** The row and a word, unique within the environment, for example `8.3-dns`. */
    id: z.string(),
    /** Row of the tutorial that the check proves, for example `8.3`. */
    row: z.string(),
    /** The lab that it belongs to. */
    lab: z.string(),
    /** What is true when it passes, in a sentence without a full stop. */
    title: z.string(),
    kind: z.literal(name),
    ...fields,
  });

const Placed = z.strictObject({ container: z.string(), on: z.string() });

/**
 * A fact about a running environment that `lab verify` can prove from outside, or find broken. Each
 * kind has a probe in lab/verify/checks/kinds.
 */
export const Check = z.discriminatedUnion("kind", [
  kind("answers", {
    container: z.string(),
    on,
    /** A TCP port of the container, which must answer wherever its host publishes it. */
    port: z.int(),
    /** Where the host reaches that port, unless the engine chooses. */
    outside: z.strictObject({ address: z.string(), port: z.int() }).optional(),
  }),
  kind("attached", {
    container: z.string(),
    on,
    /** The network that lists the container, and the only one. */
    network: z.string(),
    expect: z.enum(["address", "no address"]),
  }),
  kind("bridged", {
    container: z.string(),
    on,
    /** The network whose bridge has the other end of the container's eth0 among its ports. */
    network: z.string(),
  }),
  kind("certificates", {
    on: z.string(),
    /** The address at which the others reach the host's etcd: its certificate must be for it. */
    address: z.string(),
  }),
  kind("counts", {
    /** By default the host that runs `lab`. */
    from: Source.optional(),
    to: Target,
    port: z.int(),
    /**
     * How many GETs are made at once; the numbers answered must be that many, without a gap unless
     * others visit, too.
     */
    requests: z.int(),
  }),
  kind("dns", {
    from: InContainer,
    name: z.string(),
    /** The container whose address the name must give, or `unknown`: the name must not resolve. */
    expect: z.union([InContainer, z.literal("unknown")]),
  }),
  kind("driver", {
    at: InContainer,
    /** Driver of the container's network: `bridge`, `host`, `null`, `overlay` or `macvlan`. */
    expect: z.string(),
  }),
  kind("duplicate", {
    on: z.string(),
    network: z.string(),
    /**
     * A container of another host: one of the same name must be refused here, and leave nothing
     * behind.
     */
    container: z.string(),
    /** That host. */
    holder: z.string(),
  }),
  kind("environment", { container: z.string(), on, variable: z.string(), expect: z.string() }),
  kind("http", {
    from: Source,
    to: Target,
    port: z.int(),
    /** Regular expression that the body of the 200 answer to `GET /` matches. */
    expect: z.string(),
  }),
  kind("interface", {
    at: Source,
    interface: z.string(),
    /**
     * `absent`: there is no such interface. `up`: so is its other end; the address, with prefix
     * length, is its only IPv4 one.
     */
    expect: z.union([
      z.strictObject({ state: z.literal("absent") }),
      z.strictObject({ state: z.literal("up"), address: z.string() }),
    ]),
  }),
  kind("interfaces", {
    at: Source,
    /** The names of all interfaces, or `host`: the same as those of the host. */
    expect: z.union([z.array(z.string()), z.literal("host")]),
  }),
  kind("macvlan", {
    container: z.string(),
    on,
    /** The interface of the host that is the parent of the container's eth0. */
    parent: z.string(),
    /** The mode of eth0 (ip-link(8)). Its MAC address must differ from the parent's. */
    expect: z.enum(["bridge", "private", "vepa"]),
  }),
  kind("namesake", {
    on: z.string(),
    network: z.string(),
    /**
     * A container of another host: one of the same name must be let in here, and is removed again.
     */
    container: z.string(),
    /** That host. */
    holder: z.string(),
    /**
     * A container on `on` and on the network. It supplies the duplicate's image and looks up the
     * name.
     */
    like: z.string(),
  }),
  kind("ping", {
    from: Source,
    to: Target,
    /**
     * Bytes of data in the packet.
     * @default - ping's own, 56
     */
    size: z.int().optional(),
    /**
     * For containers of an overlay network, the address of each one's host. The packet then fills
     * the network's MTU, whatever `size` says.
     * @default - none
     */
    between: z.record(z.string(), z.string()).optional(),
    expect: z.enum(["reply", "silence"]),
  }),
  kind("private", {
    /**
     * The container whose address must be in a private range (RFC 1918), and which leaves through
     * NAT.
     */
    container: z.string(),
    on,
  }),
  kind("process", {
    on: z.string(),
    program: z.string(),
    /** Arguments that the running program must have been given, each a word. */
    expect: z.array(z.string()),
  }),
  kind("published", {
    container: z.string(),
    on,
    /** Every port that the host answers on for the container, as `ADDRESS:PORT->PORT/tcp`. */
    expect: z.array(z.string()),
  }),
  kind("quorum", {
    on: z.string(),
    /**
     * Client URL of every member, by name. As the host sees it, all of them are members and a
     * quorum answers.
     */
    members: z.record(z.string(), z.string()),
  }),
  kind("reach", {
    from: Probed,
    /** A container, or an address or a name that the user has given. */
    to: z.union([Probed, z.strictObject({ address: z.string() })]),
    port: z.int(),
    expect: z.enum(["open", "blocked"]),
    /** The name by which the sender's programs connect to a container. */
    name: z.string().optional(),
    /** The address of the target's host, if that is not the sender's host. */
    targetHost: z.string().optional(),
    /** Not in a stack's outputs: `lab` adds the ids from the state. */
    images: ProbeImages.optional(),
  }),
  kind("ready", {
    container: z.string(),
    on,
    /** True if the container also passes once it has exited with code 0. */
    isOneOff: z.boolean(),
  }),
  kind("shared", {
    network: z.string(),
    /** Hosts whose engines must show the network with one id. */
    hosts: z.array(z.string()),
  }),
  kind("stack", {
    at: InContainer,
    /** Whether the container's network namespace is its own, or the host's. */
    expect: z.enum(["own", "host"]),
  }),
  kind("store", {
    on: z.string(),
    /** The cluster store of the host's engine, and the address that it advertises. */
    expect: z.strictObject({ store: z.string(), advertise: z.string() }),
  }),
  kind("stored", {
    on: z.string(),
    /** The network whose key in etcd must hold the id that the host's engine shows. */
    network: z.string(),
  }),
  kind("swarmNetwork", {
    /** The manager to query. */
    on: z.string(),
    network: z.string(),
    expect: z.strictObject({ subnet: z.string(), attachable: z.boolean() }),
  }),
  kind("swarmNodes", {
    /** The manager to query. */
    on: z.string(),
    /**
     * The role of every node, by its host's name. All are ready and active, and the managers reach
     * each other.
     */
    expect: z.record(z.string(), z.enum(["manager", "worker"])),
    /** The labels that nodes have, by their hosts' names. */
    labels: z.record(z.string(), z.record(z.string(), z.string())).optional(),
  }),
  kind("swarmService", {
    /** The manager to query. */
    on: z.string(),
    service: z.string(),
    /** The hosts that each run one task of the service, and no others do. */
    expect: z.array(z.string()),
  }),
  kind("tcp", { from: Source, to: Target, port: z.int(), expect: z.enum(["open", "closed"]) }),
  kind("versions", {
    /** Hosts whose etcd must be of one version, which has the v2 API. */
    hosts: z.array(z.string()),
  }),
  kind("vxlan", { from: Placed, to: Placed, network: z.string() }),
]);
export type Check = z.output<typeof Check>;

export type CheckOf<K extends Check["kind"]> = Extract<Check, { kind: K }>;
