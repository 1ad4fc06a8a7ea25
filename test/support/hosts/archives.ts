import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { builtOnce } from "../builtOnce.ts";
import { bringImages } from "../images/bring.ts";
import { serveFiles } from "../serveFiles.ts";

const DOCKER =
  "containerd containerd-shim-runc-v2 ctr docker docker-init docker-proxy dockerd runc";

/**
 * Packs programs from a Debian 12 image into a tar archive with a single top-level folder, and
 * returns the archive's SHA-256 checksum for each architecture.
 */
async function pack(image: string, programs: string, file: string) {
  const script = `mkdir /tmp/top; for each in ${programs}; do cp -L "$(command -v $each)" /tmp/top; done
    tar --create --directory /tmp top | gzip -1`;
  await run("sh", [
    "-c",
    'docker run --rm --network none "$0" sh -ec "$1" >"$2"',
    image,
    script,
    file,
  ]);
  const sum = createHash("sha256").update(readFileSync(file)).digest("hex");
  return { amd64: sum, arm64: sum };
}

async function packBoth(folder: string) {
  const [image = ""] = await bringImages(["node"]);
  const docker = join(folder, `docker-${await run("uname", ["-m"])}.tgz`);
  const etcd = join(folder, "etcd.tgz");
  const [dockerSums, etcdSums] = await Promise.all([
    pack(image, DOCKER, docker),
    pack(image, "etcd etcdctl", etcd),
  ]);
  return { docker, etcd, dockerSums, etcdSums };
}

/**
 * Serves archives that imitate the official downloads of Docker 20.10.24 and etcd 3.4.23. The
 * returned `engine` and `etcd` are the settings that make hosts download these archives.
 */
export async function serveDebianArchives(address: string) {
  const { docker, etcd, dockerSums, etcdSums } = await builtOnce("debian-archives", packBoth);
  const { url, close } = await serveFiles([docker, etcd], address);
  return {
    engine: { url: `${url}/docker-{arch}.tgz`, sha256: dockerSums },
    etcd: { version: "3.4.23", url: `${url}/etcd.tgz`, sha256: etcdSums },
    close,
  };
}
