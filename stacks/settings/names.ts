import {
  digest,
  type Identity,
  nameOf,
  objectName,
  type StoredResource,
} from "../../components/internal/index.ts";
import { DEMO } from "../checks/overlayNames.ts";
import type { HostRecord } from "./hostRecord.ts";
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
export function nameOnHosts({ identity, derivesNames }: Naming, base: string): string {
  if (!derivesNames) return base;
  const name = objectName(identity, base);
  const label = name.replace(/[^A-Za-z0-9]/g, "-");
  if (label === name && name.length <= MAX_NAME_LENGTH) return name;
  const suffix = `-${digest(name)}`;
  return label.slice(0, MAX_NAME_LENGTH - suffix.length) + suffix;
}

/**
 * Keeps the tutorial's names for an environment that runs with them, because a new name would
 * replace an etcd member, a network or a volume.
 */
export function withRecordedNames(
  config: Config,
  state: readonly StoredResource[],
  record: HostRecord,
): Config {
  const namesOf = (component: string) =>
    state.filter(({ type }) => type === `dockernet:index:${component}`).map(nameOf);
  const members = namesOf("EtcdMember");
  const networks = [...namesOf("SwarmNetwork"), ...namesOf("OverlayNetwork")];
  const hosts = [...record.hosts, ...config.hosts];
  const hasTutorialMember = hosts.some(({ name }) => members.includes(`etcd-${name}`));
  const hasTutorialNames = hasTutorialMember || networks.includes(DEMO);
  return hasTutorialNames ? { ...config, derivesNames: false } : config;
}
