import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { DEFAULT_ENGINE } from "../../components/internal/util/dockerNames.ts";
import { run } from "../../components/internal/util/run.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { which } from "../../toolchain/run.ts";
import { outsideServers } from "./outsideServers.ts";

const WORLD = join(PROJECT, "test", "support", "world.sh");
const PROGRAMS = ["dockerd", "ip", "iptables", "nsenter", "unshare", "pgrep"];

/**
 * A world: a second Docker engine on this machine, isolated in separate namespaces (see world.sh).
 */
export interface World {
  /** A temporary folder for the caller's files, which is deleted together with the world. */
  readonly scratch: string;
  /** The command prefix that runs a command inside the world. */
  readonly inside: readonly string[];
  /**
   * Stops all processes of the world and deletes the world's files. The removal also runs
   * automatically when this process exits, unless a signal kills this process.
   */
  readonly remove: () => void;
}

/**
 * Returns true if this process can create a world (an isolated second engine). That requires root,
 * the machine's default engine, and the programs that world.sh calls.
 */
export const canMakeWorld = (): boolean =>
  process.getuid?.() === 0 &&
  process.env.DOCKER_HOST === DEFAULT_ENGINE &&
  PROGRAMS.every((program) => which(program));

/**
 * Creates a world (an isolated second engine). `env` may select another engine version than this
 * machine's. A world with this machine's engine starts with this machine's images and build cache.
 * Any other world gets only the Debian base images, because the other images would be rebuilt
 * anyway without a build cache.
 */
export async function makeWorld(env: NodeJS.ProcessEnv = {}): Promise<World> {
  // An engine's data takes gigabytes, and Debian 13 keeps /tmp in memory.
  const scratch = mkdtempSync(join(process.env.TMPDIR || "/var/tmp", "dockernet-world-"));
  const folder = join(scratch, "world");
  const remove = () => {
    process.off("exit", remove);
    execFileSync("sh", [WORLD, "down", folder], { stdio: "ignore" });
    rmSync(scratch, { recursive: true, force: true });
  };
  process.on("exit", remove);
  try {
    const seed = env.ENGINE === undefined ? await seedOfEngine() : undefined;
    const SERVERS = (await outsideServers({ ...process.env, ...env })).join(" ");
    await run("sh", [WORLD, "up", folder], { env: { ...env, SERVERS, ...NO_SEED, ...seed } });
    if (seed === undefined) await handImages(folder);
  } catch (error) {
    remove();
    throw error;
  }
  return { scratch, inside: ["sh", WORLD, "run", folder], remove };
}

/** The variables that tell world.sh where an engine keeps its images and its build cache. */
interface Seed {
  readonly SEED: string;
  readonly SEED_CONTAINERD: string;
}

const NO_SEED: Seed = { SEED: "", SEED_CONTAINERD: "" };

/** Exists if dockerd has started a containerd of its own, instead of using the machine's service. */
const OWN_CONTAINERD_SOCKET = "/run/docker/containerd/containerd.sock";

/**
 * Returns the data folders of this machine's engine, or undefined if a second engine cannot share
 * the layers of the storage driver.
 */
async function seedOfEngine(): Promise<Seed | undefined> {
  const info = await run("docker", ["info", "--format", "{{.Driver}}\n{{.DockerRootDir}}"]);
  const [driver, rootFolder = ""] = info.split("\n");
  // In a world, the engine's folder is a bind mount of ENGINE_DATA. Hard links need that real path.
  const SEED = process.env.ENGINE_DATA ?? rootFolder;
  if (driver === "overlay2") return { SEED, SEED_CONTAINERD: "" };
  // With containerd's image store, the default since Docker 29, the driver is a snapshotter.
  if (driver !== "overlayfs") return undefined;
  if (existsSync(OWN_CONTAINERD_SOCKET))
    return { SEED, SEED_CONTAINERD: join(SEED, "containerd", "daemon") };
  const settings = await run("containerd", ["config", "dump"]);
  const [, SEED_CONTAINERD] = /^root = ["'](.+)["']$/m.exec(settings) ?? [];
  return SEED_CONTAINERD === undefined ? undefined : { SEED, SEED_CONTAINERD };
}

/**
 * Copies this machine's Debian base images into the world's engine, because building the images
 * again would take minutes.
 */
async function handImages(folder: string): Promise<void> {
  const listed = await run("docker", [
    "image",
    "ls",
    "--format",
    "{{.Repository}}:{{.Tag}}",
    "dockernet/debian",
  ]);
  const images = listed.split("\n").filter((image) => image !== "" && !image.endsWith(":<none>"));
  if (images.length === 0) return;
  const script =
    'folder=$1; world=$2; shift 2; docker save "$@" | sh "$world" run "$folder" docker load --quiet';
  await run("sh", ["-euc", script, "sh", folder, WORLD, ...images]);
}
