/** A released commit, with the features that the upgrade tests need to know about. */
export interface Release {
  readonly commit: string;
  /**
   * A regular expression for the names of the containers that an upgrade from this release must
   * keep. A matching container may be replaced only if its image changes, and a practice node
   * never. A replaced container must keep its data.
   */
  readonly keeps: string;
  /** True if the release has the command `lab backup`. */
  readonly backs: boolean;
  /** True if the release has the `swarm` lab. */
  readonly swarms: boolean;
  /** True if the release's practice nodes store etcd's data on a Docker volume. */
  readonly hasEtcdOnVolume: boolean;
  /** The command that the release's README tells users to run before importing the components. */
  readonly builds: string;
}

/** Every released commit, from oldest to newest. */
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
  {
    commit: "dbe16987",
    keeps: "web|flask|redis|docker-node",
    backs: true,
    swarms: true,
    hasEtcdOnVolume: true,
    builds: "npm run build",
  },
  {
    commit: "e43d33a3",
    keeps: "web|flask|redis|docker-node",
    backs: true,
    swarms: true,
    hasEtcdOnVolume: true,
    builds: "npm run build",
  },
  {
    commit: "e13297f7",
    keeps: "web|flask|redis|docker-node",
    backs: true,
    swarms: true,
    hasEtcdOnVolume: true,
    builds: "npm run build",
  },
  {
    commit: "460204e7",
    keeps: "web|flask|redis|docker-node",
    backs: true,
    swarms: true,
    hasEtcdOnVolume: true,
    builds: "npm run build",
  },
  {
    commit: "883979ca",
    keeps: "web|flask|redis|docker-node",
    backs: true,
    swarms: true,
    hasEtcdOnVolume: true,
    builds: "npm run build",
  },
  {
    commit: "cbf80df7",
    keeps: "web|flask|redis|docker-node",
    backs: true,
    swarms: true,
    hasEtcdOnVolume: true,
    builds: "npm run build",
  },
];

/** The labs that the upgrade tests deploy with each release. */
export const LABS = ["ports", "counter", "overlay"];

const last = RELEASES.at(-1) as Release;

/**
 * The newest release. Set the environment variable CANDIDATE to test the commit of an upcoming
 * release instead.
 */
export const NEWEST: Release = { ...last, commit: process.env.CANDIDATE || last.commit };
