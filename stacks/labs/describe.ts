import type * as z from "zod";
import type { EngineSource } from "../../components/host/index.ts";
import { type EngineSetting, type Identity, text } from "../../components/internal/index.ts";
import type { ServiceName } from "../environment/images.ts";
import { LOCAL } from "../values/fields.ts";

/** The kernel modules, images, Docker version and privileges that a lab needs on its host. */
export interface HostRequirements {
  /** The kernel modules that the lab requires. */
  readonly modules: readonly string[];
  /**
   * Optional kernel modules. Each module maps to a text that says what the lab cannot do if the
   * module is missing.
   * @default - none
   */
  readonly without?: Readonly<Record<string, string>>;
  /** The images of the lab's containers. The images of practice nodes are not listed. */
  readonly images: readonly ServiceName[];
  /**
   * True if the lab runs images that the user chooses, for example in a Compose file.
   * @default false
   */
  readonly hasUserImages?: boolean;
  /**
   * True if the lab needs a Docker engine. The host must then forward the containers' outbound
   * traffic.
   */
  readonly engine: boolean;
  /**
   * The first major Docker version on which the lab no longer works, and the reason.
   * @default - the lab works with every Docker version
   */
  readonly before?: { readonly major: number; readonly because: string };
  /**
   * The dockerd(8) options that make the lab's checks fail if they are changed from their defaults.
   * @default - none
   */
  readonly spoiledBy?: readonly EngineSetting[];
  /**
   * The reason why the lab's scripts need root, as a phrase for messages.
   * @default - the lab does not need root
   */
  readonly root?: string;
}

/** The host requirements common to all labs that use a bridge network. */
export const BRIDGE_LAB_NEEDS = { modules: ["veth", "bridge", "br_netfilter"], engine: true };

/** The default subnet and host port that an environment allocates to one lab. */
export interface LabAllocation {
  readonly identity: Identity;
  readonly subnet: string;
  /** The host port that the lab uses unless the settings choose another port. */
  readonly port: number;
}

/**
 * The names of objects on a host and on the host's Docker engine, grouped by kind. `interface`
 * lists only interfaces in the host's root network namespace.
 */
export type HostObjects = {
  readonly [kind in
    | "container"
    | "network"
    | "volume"
    | "service"
    | "interface"
    | "namespace"]?: readonly string[];
};

/** The names of the built-in environments. */
export type PresetName = "practice" | "basics" | "swarm";

/**
 * A lab's metadata. The lab's resources and checks are in a separate build.ts that only the Pulumi
 * program loads, because loading Pulumi's SDK takes longer than most `lab` commands.
 */
export interface LabDescription<S extends z.ZodObject = z.ZodObject, R = unknown> {
  /**
   * The number of the first tutorial step, or "row", that the lab covers (see
   * docs/reference/tutorial-coverage.md). Labs beyond the tutorial continue the numbering.
   */
  readonly row: number;
  /** The schema of the lab's settings. Every setting must be optional or have a default. */
  readonly settings: S;
  /**
   * Returns the lab's settings with omitted values filled in, for example with the default subnet
   * and port that the environment allocates to the lab.
   */
  resolve(settings: z.output<S>, share: LabAllocation): R;
  /**
   * Returns the subnets and ports that the lab reserves on its host, keyed by setting name.
   * @default - none
   */
  reserves?(settings: NoInfer<R>): {
    readonly subnets?: Readonly<Record<string, string>>;
    readonly ports?: Readonly<Record<string, number>>;
  };
  /**
   * Returns the addresses and subnets that the lab uses but does not reserve on a host, such as an
   * overlay's subnet, keyed by setting name. dockernet warns if any of them is public.
   * @default - none
   */
  uses?(settings: NoInfer<R>): Readonly<Record<string, readonly string[]>>;
  /**
   * Validates the lab's settings as a whole, given the number of hosts. Returns error messages of
   * the form `SETTING: message`.
   * @default - no validation beyond the schema
   */
  problems?(settings: NoInfer<R>, hosts: number): string[];
  /**
   * Returns the hosts that the lab runs on: `all`, or a list of host names. The lab's subnets and
   * ports are reserved on the first host in the list.
   * @default - the lab runs only on the workstation
   */
  hosts?(settings: NoInfer<R>): "all" | readonly string[] | undefined;
  /**
   * Returns the Docker version to install on a user's host that has no engine yet.
   * @default - any version, if the lab needs an engine
   */
  hostEngine?(settings: NoInfer<R>): EngineSource;
  readonly needs: HostRequirements;
  /**
   * The names of the Docker objects, network namespaces and interfaces that the lab creates on its
   * host. The environment `practice` uses these exact names; other environments derive their names
   * from them. To show which environment created it, each object carries Docker labels or has the
   * owner mark as its interface alias.
   * @default - nothing
   */
  readonly objects?: HostObjects;
  /**
   * The built-in environments that include the lab, each with the settings that the lab gets there.
   */
  readonly presets: { readonly [P in PresetName]?: z.input<S> };
}

export const describeLab = <S extends z.ZodObject, R>(description: LabDescription<S, R>) =>
  description;

const host = text("local or the name of a host")
  .default(LOCAL)
  .describe("`local`, or the name of a host or practice node");

type Placed = { readonly host: string };
type WithHost<Shape extends z.ZodRawShape> = z.ZodObject<
  Shape & { host: typeof host },
  z.core.$strict
>;

/**
 * Describes a lab that runs on a single host, and adds the setting `host` to the lab's settings.
 */
export function describeSingleHostLab<Shape extends z.ZodRawShape, R>(
  description: Omit<LabDescription<WithHost<NoInfer<Shape>>, R>, "settings"> & {
    readonly settings: z.ZodObject<Shape>;
  },
): LabDescription<WithHost<Shape>, R & Placed> {
  return {
    hosts: (own) => (own.host === LOCAL ? undefined : [own.host]),
    ...description,
    settings: description.settings.extend({ host }) as unknown as WithHost<Shape>,
    resolve: (own, share) => ({ ...description.resolve(own, share), host: (own as Placed).host }),
  };
}
