import { nameIn, typeIn, typesIn } from "../util/urn.ts";

export const LOCAL_COMMAND = "command:local:Command";
export const REMOTE_COMMAND = "command:remote:Command";
export const DOCKER_PROVIDER = "pulumi:providers:docker";

export type Values = Readonly<Record<string, unknown>>;

/**
 * A resource of a Pulumi state. A running program gets only `urn`, `type` and `outputs`, with the
 * secrets in plain text (fromSdk.ts). An export has all fields, and wraps secrets (fromExport.ts).
 */
export interface StoredResource {
  readonly urn: string;
  readonly type: string;
  readonly outputs?: Values | undefined;
  readonly inputs?: Values | undefined;
  readonly id?: string | undefined;
  /** False for a component. */
  readonly custom?: boolean | undefined;
  readonly parent?: string | undefined;
  /** `URN::ID` */
  readonly provider?: string | undefined;
  /** True for a replaced resource that Pulumi has yet to delete. */
  readonly delete?: boolean | undefined;
  /** True for a resource that Pulumi has deleted, and has yet to create again. */
  readonly pendingReplacement?: boolean | undefined;
  /** True for a resource that the program has only read. */
  readonly external?: boolean | undefined;
  readonly protect?: boolean | undefined;
  readonly retainOnDelete?: boolean | undefined;
  readonly additionalSecretOutputs?: readonly string[] | undefined;
  readonly dependencies?: readonly string[] | undefined;
  readonly propertyDependencies?: Readonly<Record<string, readonly string[] | null>> | undefined;
  readonly deletedWith?: string | undefined;
  readonly replaceWith?: readonly string[] | undefined;
}

type Named = Pick<StoredResource, "urn">;

export const nameOf = ({ urn }: Named): string => nameIn(urn);

/** Returns a script's name without the `@HOST` of a named host. */
export const stepNameOf = ({ urn }: Named): string => nameIn(urn).replace(/@[^@]+$/, "");

/** Returns the HOST in a script's name `STEP@HOST`. */
export const hostNameOf = ({ urn }: Named): string | undefined =>
  /@([^@]+)$/.exec(nameIn(urn))?.[1];

export const isCommand = ({ urn }: Named): boolean =>
  [LOCAL_COMMAND, REMOTE_COMMAND].includes(typeIn(urn));

/** True if a resource is a command of a component such as `EtcdMember`. */
export function isStepOf(component: string, resource: Named): boolean {
  // In the first 0.1.0 release, each script had a component of its own.
  const types = typesIn(resource.urn).filter((type) => type !== "dockernet:index:HostScript");
  return isCommand(resource) && types.at(-2) === `dockernet:index:${component}`;
}
