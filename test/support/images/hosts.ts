import { cpSync } from "node:fs";
import { join } from "node:path";
import { debianImage } from "../../../stacks/environment/images.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { scratchFolder } from "../workshop.ts";
import { buildImage } from "./build.ts";
import { imagesFrom } from "./origin.ts";

/**
 * The Debian release of a bare host. bare/imitate.sh makes two of the releases imitate other
 * distributions.
 * - bookworm: plain Debian 12.
 * - trixie: Debian 13 with Rocky Linux's shell and sudo PATH.
 * - testing: Debian testing with uutils and sudo-rs, like Ubuntu 26.04.
 */
export type Release = (typeof RELEASES)[number];
export const RELEASES = ["bookworm", "trixie", "testing"] as const;

/** Returns the image of a host as a cloud hands it over, with Debian's mirror. */
export function bareImage(release: Release): Promise<string> {
  const context = scratchFolder();
  cpSync(join(import.meta.dirname, "bare"), context, { recursive: true });
  for (const file of ["entrypoint.sh", "sshd.conf"])
    cpSync(join(PROJECT, "images/node", file), join(context, file));
  const args = { BASE: debianImage(imagesFrom()), RELEASE: release };
  return buildImage(`dockernet-test/bare:${release}`, context, args);
}

/** Returns a bare image that installs from a folder on its disk. stocked/stock.sh lists the packages. */
export async function stockedImage(release: Release): Promise<string> {
  const context = join(import.meta.dirname, "stocked");
  return buildImage(`dockernet-test/stocked:${release}`, context, {
    BASE: await bareImage(release),
  });
}

const PACKAGES = {
  etcd: "etcd-client etcd-server",
  docker: "docker-cli docker.io iptables nftables",
};

/** Returns a stocked image that already has etcd or Docker. */
export async function preparedImage(
  release: Release,
  software: keyof typeof PACKAGES,
): Promise<string> {
  const args = { BASE: await stockedImage(release), PACKAGES: PACKAGES[software] };
  const context = join(import.meta.dirname, "prepared");
  return buildImage(`dockernet-test/prepared:${release}-${software}`, context, args);
}
