import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { HostImageArgs } from "../../components/host-image/HostImage.ts";
import { DEBIAN } from "../../components/packagedImage.ts";
import { type BuiltImage, tagOf } from "../../components/service-image/builtImage.ts";
import { contentHash } from "../../components/service-image/contentHash.ts";

/** The services whose images the labs need. */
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

/** Where images come from: a registry, or Debian packages if no registry is reachable. */
export type ImageOrigin = "official" | "debian";

/** An image that a registry serves, by tag and digest. */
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

/** The Debian base image that images/base/base.sh makes. Its tag changes with that script. */
export const baseImage = (): string => `dockernet/debian:bookworm-${contentHash(folderOf("base"))}`;

/** The Debian image that the project's own images are built on. */
export const debianImage = (origin: ImageOrigin): string =>
  origin === "official" ? OFFICIAL.debian : baseImage();

/** Practice nodes with a current engine: the same Dockerfile on Debian 13. */
const NODE13 = { repository: "dockernet/node", context: "images/node", release: "trixie" };

/** The VM variant, built on top of that image. */
const VM13 = { repository: "dockernet/vm", context: "images/vm" };

/** The source of a service's image. The project's own images are always built. */
export function imageSource(service: ServiceName, origin: ImageOrigin): OfficialImage | BuiltImage {
  if (origin === "official" && (service === "nginx" || service === "redis"))
    return { reference: OFFICIAL[service] };
  if (service === "node13") return { ...NODE13, base: debianImage(origin) };
  if (service === "vm13") return { ...VM13, base: builtImage("node13", origin) ?? "" };
  return {
    repository: `dockernet/${service}`,
    // Relative to the project's folder, where Pulumi runs programs and providers, so the state also
    // works in another clone.
    context: `images/${service}`,
    base: (service === "vm" && builtImage("node", origin)) || debianImage(origin),
  };
}

/** The name and tag of a locally built image; undefined if it comes from a registry. */
export function builtImage(service: ServiceName, origin: ImageOrigin): string | undefined {
  const source = imageSource(service, origin);
  if ("reference" in source) return undefined;
  const { repository, context } = source;
  return `${repository}:${tagOf({ ...source, context: folderOf(basename(context)) })}`;
}

/** Images to pull in place of the usual sources. */
type References = Partial<Record<ServiceName | "debian", string>>;

/**
 * How one of the user's hosts gets a service's image. It is the same on every workstation, whatever
 * its own images come from.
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
 * Leaves out what differs between clones: hidden files, editors' backups, folders of caches, and
 * Git's line endings.
 */
export const filesIn = (folder: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && /^\w[\w.-]*$/.test(entry.name))
      .map(({ name }) => [name, readFileSync(join(folder, name), "utf8").replaceAll("\r\n", "\n")]),
  );
