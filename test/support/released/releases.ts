/** A released commit. */
export interface Release {
  readonly commit: string;
  /**
   * Containers that an upgrade replaces only for a new image, or never if they are practice nodes:
   * a regular expression for their names. Replaced containers come back with their data.
   */
  readonly keeps: string;
  /** Whether it has `lab backup`. */
  readonly backs: boolean;
  /** Whether it has the lab `swarm`. */
  readonly swarms: boolean;
  /** Whether its practice nodes keep etcd's data on their volumes. */
  readonly hasEtcdOnVolume: boolean;
  /** What its README says before a program can import the components. */
  readonly builds: string;
}

/** Every released commit, the newest last. */
export const RELEASES: readonly Release[] = [
  {
    commit: "81c5658",
    keeps: "docker-node",
    backs: false,
    swarms: false,
    hasEtcdOnVolume: false,
    builds: ":",
  },
  {
    commit: "5f900d0",
    keeps: "web|docker-node",
    backs: true,
    swarms: true,
    hasEtcdOnVolume: false,
    builds: "npm run build",
  },
  {
    commit: "21b81e5",
    keeps: "web|flask|docker-node",
    backs: true,
    swarms: true,
    hasEtcdOnVolume: true,
    builds: "npm run build",
  },
  {
    commit: "42bc41b",
    keeps: "web|flask|redis|docker-node",
    backs: true,
    swarms: true,
    hasEtcdOnVolume: true,
    builds: "npm run build",
  },
  {
    commit: "c1602aba",
    keeps: "web|flask|redis|docker-node",
    backs: true,
    swarms: true,
    hasEtcdOnVolume: true,
    builds: "npm run build",
  },
];

/** The labs of the environments that are made with each release. */
export const LABS = ["ports", "counter", "overlay"];

const last = RELEASES.at(-1) as Release;

/** The newest release, or the commit in CANDIDATE, which is to become the next. */
export const NEWEST: Release = { ...last, commit: process.env.CANDIDATE || last.commit };
