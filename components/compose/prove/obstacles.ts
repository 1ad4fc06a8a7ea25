import { isLab } from "../../internal/pulumi/commandLines.ts";

// Tells from an engine's error why a probe's container has not started, and what helps.

const PATTERNS = {
  "full disk": /no space left on device|disk quota exceeded/i,
  "no address": /no available (IPv[46] )?address|could not find an available IP/i,
  overlay: /attaching to network failed|could not attach to network/i,
  /** The image or its mounts cannot work on this engine, which says nothing about other images. */
  "probe image":
    /invalid mount config|mounts denied|error mounting|statfs |exec[ :]|executable file|no such image|authorization denied|error while loading shared libraries/i,
};

export type Obstacle = keyof typeof PATTERNS | "unknown";

export const obstacleIn = (error: string): Obstacle =>
  (Object.entries(PATTERNS).find(([, pattern]) => pattern.test(error))?.[0] as Obstacle) ??
  "unknown";

const DATA_ROOT = `"$(docker info --format '{{.DockerRootDir}}')"`;
/**
 * Writes nothing, unlike `docker system prune`, which needs room for the engine's records. The
 * patterns fit the log drivers `json-file` and `local`. `-xdev` spares the containers' /dev/shm.
 */
const EMPTY_THE_LOGS = `sudo find ${DATA_ROOT}/containers -xdev -name '*.log.*' -delete -o -name '*.log' -exec truncate -s 0 {} +`;
const SHOW_DISK_USE = `sudo du -xh --max-depth=2 --threshold=50M ${DATA_ROOT}`;

const FIXES: Record<Exclude<Obstacle, "probe image">, string> = {
  "full disk":
    "the engine's disk has no free space or no free inodes (df -h, df -i). On the host, stop " +
    "whatever keeps writing, and delete files that you can spare\n" +
    `  to see what is large: ${SHOW_DISK_USE}\n` +
    `  to discard the logs of all containers: ${EMPTY_THE_LOGS}\n` +
    "  once there is some room, to delete unused images and build cache: " +
    "docker image prune; docker builder prune",
  "no address": "give the network a larger subnet",
  overlay:
    "only a manager can attach a container to an overlay. On a manager, docker node ls must " +
    "answer, and must list the host as Ready and Active. The overlay needs a free address",
  unknown: "check that docker run works on the host, and read journalctl --unit docker there",
};

export function fixFor(error: string): string {
  const obstacle = obstacleIn(error);
  return obstacle === "probe image" ? probeImageFix() : FIXES[obstacle];
}

/** The lab `app` has no setting for the probes' image, and its checks bring an image. */
const probeImageFix = (): string =>
  isLab()
    ? "list the connection in the setting expect of dockernet:app, and npm start tests the connection"
    : "if the host's programs cannot run in a container, as with Docker Desktop, " +
      'run docker pull busybox on each engine, and set probeImage: "busybox"';
