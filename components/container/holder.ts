import { createHash } from "node:crypto";
import type { Engine } from "./engine.ts";
import type { MountedVolume } from "./volumes.ts";

const LABEL = "dockernet.volumes";

/**
 * A container that never runs, and mounts the anonymous volumes of another while that is replaced. It keeps them from being deleted
 * with the old container, and tells the next update about them if this one fails between the two containers.
 */
export class Holder {
  private readonly engine: Engine;
  private readonly name: string;

  /** `urn` is that of the container that is replaced. */
  constructor(engine: Engine, urn: string) {
    this.engine = engine;
    this.name = `dockernet-volumes-${createHash("sha256").update(urn).digest("hex").slice(0, 12)}`;
  }

  /** The volumes that it holds; undefined if it does not exist. */
  async volumes(): Promise<MountedVolume[] | undefined> {
    const held = (await this.engine.inspect(this.name))?.Config.Labels?.[LABEL];
    return held === undefined ? undefined : JSON.parse(held);
  }

  /** Any image that the engine has will do. */
  async create(volumes: readonly MountedVolume[], image: string): Promise<void> {
    const mounts = volumes.flatMap(({ source }) => ["--volume", `${source}:/${source}`]);
    const options = ["--name", this.name, "--label", `${LABEL}=${JSON.stringify(volumes)}`, "--network", "none"];
    await this.engine.run(["create", ...options, ...mounts, "--entrypoint", "true", image]);
  }

  /** `--volumes` deletes only those that its image has added. */
  async remove(): Promise<void> {
    await this.engine.run(["rm", "--volumes", this.name]);
  }
}
