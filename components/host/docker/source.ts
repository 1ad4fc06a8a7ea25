import type * as pulumi from "@pulumi/pulumi";
import {
  type Archive,
  archiveProblem,
  archiveVariables,
  type Checksums,
} from "../../internal/util/archives.ts";

/** A static archive of Docker, unpacked to `/usr/local/dockernet-engine`. */
export interface DockerArchive {
  /**
   * Version of Docker in the archive.
   * @default - 29.10.2; for a cluster store 20.10.24
   */
  readonly version?: string;
  /**
   * SHA-256 of the archive for each architecture. A host whose architecture has no checksum is
   * refused.
   * @default - built-in checksums, available for 20.10.24, 28.5.2 and 29.10.2
   */
  readonly sha256?: Checksums;
  /**
   * URL of the archive: https, http or file. `{arch}` is replaced with the host's architecture,
   * `x86_64` or `aarch64`. The URL may be a secret, and is always treated as a secret if it
   * contains credentials or a query string.
   * @default - Docker's download site
   */
  readonly url?: pulumi.Input<string>;
}

/**
 * Which Docker versions are acceptable, and the archive to install if the distribution's package
 * has none of those versions.
 */
export interface EngineSource {
  readonly clusterStore?: boolean | undefined;
  readonly anyVersion?: boolean | undefined;
  readonly archive?: pulumi.Unwrap<DockerArchive> | undefined;
}

/**
 * The acceptable major versions of Docker, and the default archive version, for each use. Cluster
 * stores were removed after 20.10, and versions before 25 get no security fixes.
 */
const GENERATIONS = {
  clusterStore: { oldest: 20, newest: 20, version: "20.10.24" },
  current: { oldest: 25, newest: 999, version: "29.10.2" },
} as const;

/** SHA-256 checksums of Docker's archives. docs/guides/own-hosts.md names their sources. */
const RELEASES: Readonly<Record<string, Checksums>> = {
  "20.10.24": {
    amd64: "ab91092320a87691a1eaf0225b48585db9c69cff0ed4b0f569f744ff765515e3",
    arm64: "aa73e8b07a6086d05a14729eb02c9b0810c81c1924c1908034e8de807a0d2fe7",
  },
  "28.5.2": {
    amd64: "ea90cfd12e1eeb12aa1c971741adb8bd4ed88e2a574eaac13f5029a1dbc6300d",
    arm64: "9e4f82996ab790724094475ebed33a736434bfe5d45231b676fef22ffb80044d",
  },
  "29.10.2": {
    amd64: "6813af07af22b513006ef8c5a06ce9de8e19342274fdd300999ebd11ef5501d9",
    arm64: "99b00c61e432feedd1c723fb95c9d8b639e7d46948d527346764f467611d205f",
  },
};

const generationOf = ({ clusterStore }: EngineSource) =>
  GENERATIONS[clusterStore ? "clusterStore" : "current"];

function archiveOf(source: EngineSource): Archive {
  const { version = generationOf(source).version, url, sha256 } = source.archive ?? {};
  return {
    program: "Docker",
    version,
    url: url ?? `https://download.docker.com/linux/static/stable/{arch}/docker-${version}.tgz`,
    sha256: sha256 ?? RELEASES[version] ?? {},
  };
}

/** Returns an error message if Docker cannot be installed from the given archive. */
export function engineSourceProblem(source: EngineSource): string | undefined {
  const archive = archiveOf(source);
  const [, major] = /^(\d+)\.\d+\.\d+$/.exec(archive.version) ?? [];
  const got = `got ${JSON.stringify(archive.version)}`;
  if (major === undefined)
    return `expected a version of Docker such as ${generationOf(source).version}, ${got}`;
  if (source.clusterStore && Number(major) > GENERATIONS.clusterStore.newest) {
    return `expected Docker 20.10 or older, since later versions have no cluster store; ${got}`;
  }
  return archiveProblem(archive);
}

/** Returns the variables that source.sh needs to choose and install a Docker version. */
export function engineVariables(source: EngineSource): Record<string, string> {
  const { newest } = generationOf(source);
  const { oldest } = source.anyVersion ? GENERATIONS.clusterStore : generationOf(source);
  return { OLDEST: String(oldest), NEWEST: String(newest), ...archiveVariables(archiveOf(source)) };
}
