import type * as z from "zod";
import type { EngineSource } from "../../components/docker-engine/source.ts";
import type { EngineSetting } from "../../components/lib/util/dockerNames.ts";
import type { Identity } from "../../components/lib/util/identity.ts";
import type { ServiceName } from "../environment/images.ts";
import { LOCAL, text } from "../settings/fields.ts";

/** What a lab requires of its host. */
export interface HostRequirements {
  /** Kernel modules. */
  readonly modules: readonly string[];
  /**
   * Optional kernel modules, each with what the lab loses without it.
   * @default - none
   */
  readonly without?: Readonly<Record<string, string>>;
  /** Images of its containers, excluding practice nodes. */
  readonly images: readonly ServiceName[];
  /**
   * Whether it runs images that the user names.
   * @default false
   */
  readonly hasUserImages?: boolean;
  /** Whether it needs a Docker engine, whose containers reach out through the host. */
  readonly engine: boolean;
  /**
   * The first major version of the engine that the lab does not work with, and why.
   * @default - every engine will do
   */
  readonly before?: { readonly major: number; readonly because: string };
  /**
   * Settings of dockerd(8) that make its checks fail.
   * @default - none
   */
  readonly spoiledBy?: readonly EngineSetting[];
  /**
   * What its scripts need root for.
   * @default - nothing
   */
  readonly root?: string;
}

/** What a lab with a bridge needs. */
export const BRIDGED = { modules: ["veth", "bridge", "br_netfilter"], engine: true };

/** A lab's share of the environment's addresses and ports. */
export interface LabAllocation {
  readonly identity: Identity;
  readonly subnet: string;
  /** Port of this host. */
  readonly port: number;
}

/**
 * Names of objects on a host and its engine, by their kind. Interfaces are those outside of all
 * namespaces.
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

/** The built-in environments. */
export type PresetName = "practice" | "basics" | "swarm";

/**
 * A lab's metadata. Its resources and checks are in a separate build.ts that only the Pulumi
 * program loads, because loading Pulumi's SDK takes longer than most `lab` commands.
 */
export interface LabDescription<S extends z.ZodObject = z.ZodObject, R = unknown> {
  /** Its first tutorial row. Labs beyond the tutorial continue the numbering. */
  readonly row: number;
  /** Schema of its settings, all of which have a default or are optional. */
  readonly settings: S;
  /** Fills in what the settings leave out. */
  resolve(settings: z.output<S>, share: LabAllocation): R;
  /**
   * Subnets and ports that it reserves on its host, keyed by setting.
   * @default - none
   */
  reserves?(settings: NoInfer<R>): {
    readonly subnets?: Readonly<Record<string, string>>;
    readonly ports?: Readonly<Record<string, number>>;
  };
  /**
   * Other addresses and subnets that it uses, keyed by setting.
   * @default - none
   */
  uses?(settings: NoInfer<R>): Readonly<Record<string, readonly string[]>>;
  /**
   * Validates the settings as a whole, given the number of hosts. Each problem has the form
   * `SETTING: message`.
   * @default - nothing
   */
  problems?(settings: NoInfer<R>, hosts: number): string[];
  /**
   * The hosts that it is on: all of them, or some by name. The first of those has its subnets and
   * ports.
   * @default - only the host that runs Pulumi
   */
  hosts?(settings: NoInfer<R>): "all" | readonly string[] | undefined;
  /**
   * The engine to install on the user's hosts if they have none.
   * @default - any, if it needs one
   */
  hostEngine?(settings: NoInfer<R>): EngineSource;
  readonly needs: HostRequirements;
  /**
   * What it creates on this host, or on the one that its settings name, by the names in `practice`:
   * other environments have names derived from these. Each has the owner's labels, or the owner
   * mark as its alias.
   * @default - nothing
   */
  readonly objects?: HostObjects;
  /**
   * What it creates on the engine of the host with this number; the names are the same in all
   * environments.
   * @default - nothing
   */
  hostObjects?(settings: NoInfer<R>, host: number, isFirst: boolean): HostObjects;
  /** The built-in environments that include it, with their settings for it. */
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

/** Describes a lab that runs on one host, and gives it the setting `host`. */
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
