import { digest, type Identity, objectName } from "../../components/internal/index.ts";
import {
  type SwarmCounterNames,
  TUTORIAL_COUNTER,
  TUTORIAL_SUBNET,
} from "../checks/overlayNames.ts";
import type { Labs, OverlayLab } from "./placement.ts";
import type { Config } from "./resolved.ts";

// The names of what the labs `etcd`, `overlay` and `swarm` create on hosts. Environments share the
// user's hosts, so these names contain the stack's name. Practice nodes belong to one environment,
// and so have the tutorial's names.

const TUTORIAL_STACKS = ["practice", "vms"];

/** The limit for a DNS label, and for the names of etcd members and swarm services. */
const MAX_NAME_LENGTH = 63;

export type Naming = Pick<Config, "identity" | "derivesNames">;

/** True if an environment that does not run yet derives its names from its stack. */
export const derivesNewNames = ({ stack }: Identity, hostCount: number): boolean =>
  hostCount > 0 && !TUTORIAL_STACKS.includes(stack);

/** Returns the name on the hosts of the object that the tutorial calls `base`. */
export const nameOnHosts = ({ identity, derivesNames }: Naming, base: string): string =>
  derivesNames ? derivedName(identity, base) : base;

/** The derived names contain `swarm`, because the labs `counter` and `ports` have the same bases. */
export function swarmCounterNames({ identity, derivesNames }: Naming): SwarmCounterNames {
  if (!derivesNames) return TUTORIAL_COUNTER;
  const named = (base: string) => derivedName(identity, `swarm-${base}`);
  const { redis, web, volume } = TUTORIAL_COUNTER;
  return { redis: named(redis), web: named(web), volume: named(volume) };
}

/** A swarm has no two overlays with one subnet, so the default subnet is derived like a name. */
export function overlaySubnetOf(config: Naming & Labs, lab: OverlayLab): string {
  const { overlay, swarm } = config.settings;
  if (lab === "overlay") return overlay.network;
  return swarm.network ?? (config.derivesNames ? swarm.derivedNetwork : TUTORIAL_SUBNET);
}

function derivedName(identity: Identity, base: string): string {
  const name = objectName(identity, base);
  const label = name.replace(/[^A-Za-z0-9]/g, "-");
  if (label === name && name.length <= MAX_NAME_LENGTH) return name;
  const suffix = `-${digest(name)}`;
  return label.slice(0, MAX_NAME_LENGTH - suffix.length) + suffix;
}
