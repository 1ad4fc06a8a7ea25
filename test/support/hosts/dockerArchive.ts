import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../toolchain/run.ts";
import { bringImages } from "../images/bring.ts";
import { serveFiles } from "../serveFiles.ts";
import { scratchFolder } from "../workshop.ts";

const PROGRAMS = "containerd containerd-shim-runc-v2 ctr docker docker-init docker-proxy dockerd runc";
const PACK = `mkdir /tmp/docker; for each in ${PROGRAMS}; do cp -L "$(command -v $each)" /tmp/docker; done
  tar --create --directory /tmp docker | gzip -1`;

/** Serves an archive like Docker's of 20.10.24, made of the programs of Debian 12. `engine` is the setting for it. */
export async function serveDockerArchive(address: string) {
  const [image = ""] = await bringImages(["node"]);
  const machine = await run("uname", ["-m"]);
  const file = join(scratchFolder(), `docker-${machine}.tgz`);
  await run("sh", ["-c", 'docker run --rm --network none "$0" sh -ec "$1" >"$2"', image, PACK, file]);
  const { url, close } = await serveFiles([file], address);
  const sum = createHash("sha256").update(readFileSync(file)).digest("hex");
  return { engine: { url: `${url}/docker-{arch}.tgz`, sha256: { amd64: sum, arm64: sum } }, close };
}
