import { createHash } from "node:crypto";
import { subBlock } from "./cidr.ts";

/** The identity of an environment on a host: Pulumi project and stack. */
export interface Identity {
  readonly project: string;
  readonly stack: string;
}

/**
 * The name of the stack whose containers, networks and volumes have the same names as in the
 * tutorial. Every other stack prefixes object names with its project and stack.
 */
const TUTORIAL_STACK = "practice";

/**
 * The range from which each environment's default subnets are derived. The range is the upper half
 * of 10.0.0.0/8 (RFC 1918), which does not overlap Docker's address pools.
 */
const SUBNET_POOL = "10.128.0.0/9";
const BLOCKS = 2 ** (20 - 9);
/**
 * Each environment's default ports are derived from a range that starts here and ends below 32768,
 * where Linux's ephemeral ports begin (ip(7)).
 */
const FIRST_PORT = 20_000;
const PORTS_PER_STACK = 16;
const PORT_BLOCKS = 750;

const slotOf = ({ project, stack }: Identity, slots: number): number =>
  createHash("sha256").update(`${project}/${stack}`).digest().readUInt32BE(0) % slots;

/**
 * Returns the name of a container, network or volume on the engine. The name is `base` in the
 * practice environment, and `PROJECT-STACK-base` in any other environment.
 */
export const objectName = (identity: Identity, base: string): string =>
  identity.stack === TUTORIAL_STACK ? base : `${identity.project}-${identity.stack}-${base}`;

/**
 * Returns the name of a network interface on the host. The name is `base` in the practice
 * environment. Any other environment uses the first 8 bytes of `base` plus a hash, because the
 * kernel limits interface names to 15 bytes (netdevice(7)).
 */
export function interfaceName(identity: Identity, base: string): string {
  if (identity.stack === TUTORIAL_STACK) return base;
  const fullName = `${identity.project}/${identity.stack}/${base}`;
  const hash = createHash("sha256").update(fullName).digest("hex").slice(0, 6);
  return `${base.slice(0, 8)}-${hash}`;
}

/** Returns an environment's default /24 subnet for the lab with the number `lab` (0 to 15). */
export const defaultSubnet = (identity: Identity, lab: number): string =>
  subBlock(subBlock(SUBNET_POOL, 20, slotOf(identity, BLOCKS)), 24, lab);

/** Returns an environment's default host port for the lab with the number `lab` (0 to 15). */
export const defaultPort = (identity: Identity, lab: number): number =>
  FIRST_PORT + slotOf(identity, PORT_BLOCKS) * PORTS_PER_STACK + lab;

/** Returns `PROJECT/STACK`, the owner mark for objects that cannot carry labels. */
export const ownerOf = ({ project, stack }: Identity): string => `${project}/${stack}`;

/**
 * Returns the labels that mark which environment owns an object. Teardown and the search for
 * orphaned objects rely on these labels.
 */
export const stackLabels = ({ project, stack }: Identity): Record<string, string> => ({
  "dockernet.project": project,
  "dockernet.stack": stack,
});

export const LAB_LABEL = "dockernet.lab";

/** Returns an environment's owner labels, plus a label that names the object's lab. */
export const ownerLabels = (identity: Identity, lab: string): Record<string, string> => ({
  ...stackLabels(identity),
  [LAB_LABEL]: lab,
});

/** The label with the `PROJECT/STACK` that has created a container of a Compose project. */
export const CREATOR_LABEL = "dockernet.creator";

/** Returns the `PROJECT/STACK` that an object's labels name, or undefined if they name no stack. */
export function ownerInLabels(labels: Readonly<Record<string, string>>): string | undefined {
  const { "dockernet.project": project, "dockernet.stack": stack } = labels;
  return project && stack ? ownerOf({ project, stack }) : labels[CREATOR_LABEL];
}

/**
 * The label with the {@link machineId} of an object on a named host. When the object moves to
 * another host, the changed label makes Pulumi replace the object. A changed provider alone would
 * not: Pulumi would keep the resource although the object does not exist on the new engine.
 */
export const MACHINE_LABEL = "dockernet.host";

/**
 * Returns an id for the machine behind a host name. The id includes the machine's original SSH
 * address, because a different machine may later take over the host name.
 */
export const machineId = (host: string, firstAddress?: string): string =>
  firstAddress === undefined ? host : `${host}@${firstAddress}`;

export function parseMachineId(id: string): { readonly host: string; readonly identity?: string } {
  const [host = "", identity] = id.split(/@(.*)/s);
  return { host, identity };
}
