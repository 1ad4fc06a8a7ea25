import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import {
  builtImageTag,
  contentHash,
  DEBIAN,
  type HostImageArgs,
} from "../../components/image/index.ts";
import type { BuiltImage } from "../../components/index.ts";

/** The short names of the Docker images that the labs use. */
export type ServiceName =
  | "nginx"
  | "redis"
  | "web"
  | "box"
  | "node"
  | "node13"
  | "vm"
  | "vm13"
  | "tiny";

/**
 * The source of base images: `official` pulls them from a registry, and `debian` builds them from
 * Debian packages, for machines that reach no registry.
 */
export type ImageOrigin = "official" | "debian";

/** An image that is pulled from a registry. The reference includes both a tag and a digest. */
export interface OfficialImage {
  readonly reference: string;
}

const OFFICIAL = {
  debian: DEBIAN,
  nginx:
    "nginx:1.30.8-alpine@sha256:6437a63b5c529f0e06162b3f593c0154cff6fa2ea0f94fd7c27928cb399e022d",
  redis: "redis:7.2-alpine@sha256:05a97a479bc73de66f087dc05b569010772880f778cc8671fa6b8aadee32e5c6",
} as const;

const folderOf = (image: string): string =>
  fileURLToPath(new URL(`../../images/${image}`, import.meta.url));

/**
 * Returns the name and tag of the Debian base image that images/base/base.sh builds. The tag is a
 * content hash, so editing the script changes the tag.
 */
export const baseImage = (): string => `dockernet/debian:bookworm-${contentHash(folderOf("base"))}`;

/** Returns the Debian image on which dockernet's images are built. */
export const debianImage = (origin: ImageOrigin): string =>
  origin === "official" ? OFFICIAL.debian : baseImage();

/** The image for practice nodes with a current Docker version: images/node, built on Debian 13. */
const NODE13 = { repository: "dockernet/node", context: "images/node", release: "trixie" };

/** The image for Debian 13 practice VMs, which is built on top of the `node13` image. */
const VM13 = { repository: "dockernet/vm", context: "images/vm" };

/**
 * Returns how to pull or build the image with the given short name. Only nginx and redis can be
 * pulled; dockernet's other images are always built.
 */
export function imageSource(service: ServiceName, origin: ImageOrigin): OfficialImage | BuiltImage {
  if (origin === "official" && (service === "nginx" || service === "redis"))
    return { reference: OFFICIAL[service] };
  if (service === "node13") return { ...NODE13, base: debianImage(origin) };
  if (service === "vm13") return { ...VM13, base: builtImage("node13", origin) ?? "" };
  return {
    repository: `dockernet/${service}`,
    // The path is relative to the project folder, where Pulumi runs the program and the providers.
    // An absolute path would tie the Pulumi state to one clone of the repository.
    context: `images/${service}`,
    base: (service === "vm" && builtImage("node", origin)) || debianImage(origin),
  };
}

/** Returns the name and tag of a locally built image, or undefined if the image is pulled. */
export function builtImage(service: ServiceName, origin: ImageOrigin): string | undefined {
  const source = imageSource(service, origin);
  if ("reference" in source) return undefined;
  const { repository, context } = source;
  return `${repository}:${builtImageTag({ ...source, context: folderOf(basename(context)) })}`;
}

/** Image references that replace the default sources, from the setting `hostImages`. */
type References = Partial<Record<ServiceName | "debian", string>>;

/**
 * Returns how one of the user's hosts pulls or builds the image with the given short name. The
 * result ignores whether the workstation pulls its base images or builds them (`ImageOrigin`), so
 * every workstation declares the same image for the host.
 */
export function sourceOnHost(
  service: ServiceName,
  given: References,
): Pick<HostImageArgs, "pulled" | "files"> {
  const references: References & { debian: string } = { ...OFFICIAL, ...given };
  const pulled = references[service];
  return pulled === undefined
    ? { pulled: references.debian, files: filesIn(folderOf(service)) }
    : { pulled };
}

/**
 * Reads the files of a build context, by file name. To get the same result in every clone, skips
 * hidden files, editor backups and subfolders (such as caches), and converts CRLF line endings to
 * LF.
 */
export const filesIn = (folder: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && /^\w[\w.-]*$/.test(entry.name))
      .map(({ name }) => [name, readFileSync(join(folder, name), "utf8").replaceAll("\r\n", "\n")]),
  );
