import { createHash } from "node:crypto";
import {
  createReadStream,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import type { RequestListener } from "node:http";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";

const MANIFEST = "application/vnd.docker.distribution.manifest.v2+json";

/**
 * Exports an image from the engine into the folder `blobs`, as files named by their digests.
 * Returns the digest of the image's manifest.
 */
export async function publish(image: string, blobs: string): Promise<string> {
  mkdirSync(blobs, { recursive: true });
  const saved = mkdtempSync(join(blobs, "saved-"));
  await run("sh", ["-c", 'docker save "$0" | tar -x -C "$1"', image, saved]);
  const blob = (mediaType: string, content: Buffer) => {
    const digest = `sha256:${createHash("sha256").update(content).digest("hex")}`;
    // Do not rewrite an existing blob: images share layers, so an engine may be downloading the
    // file right now.
    if (!existsSync(join(blobs, digest))) writeFileSync(join(blobs, digest), content);
    return { mediaType, size: content.length, digest };
  };
  const read = (file: string) => readFileSync(join(saved, file));
  const [{ Config, Layers }] = JSON.parse(String(read("manifest.json")));
  const manifest = {
    schemaVersion: 2,
    mediaType: MANIFEST,
    config: blob("application/vnd.docker.container.image.v1+json", read(Config)),
    // The layers are uncompressed despite the gzip media type. The engine detects the real format.
    layers: Layers.map((layer: string) =>
      blob("application/vnd.docker.image.rootfs.diff.tar.gzip", read(layer)),
    ),
  };
  rmSync(saved, { recursive: true });
  return blob(MANIFEST, Buffer.from(JSON.stringify(manifest))).digest;
}

/**
 * Returns the request handler of a minimal image registry that serves the files in `blobs`. The
 * registry supports pulls by digest only, not by tag.
 */
export const registry =
  (blobs: string): RequestListener =>
  ({ url = "", method }, response) => {
    const [, kind, digest] =
      /^\/v2\/.+\/(manifests|blobs)\/(sha256:[0-9a-f]{64})(\?|$)/.exec(url) ?? [];
    const file = join(blobs, digest ?? "none");
    if (!existsSync(file)) return void response.writeHead(url === "/v2/" ? 200 : 404).end();
    response.writeHead(200, {
      "Content-Type": kind === "manifests" ? MANIFEST : "application/octet-stream",
      "Content-Length": statSync(file).size,
      "Docker-Content-Digest": digest,
    });
    if (method === "HEAD") response.end();
    else createReadStream(file).pipe(response);
  };
