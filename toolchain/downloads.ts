import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { digestOf, listedChecksum } from "./checksums.ts";
import { ENCODING_HINT, masked, save, statusOf } from "./network.ts";
import { SetupError, say } from "./step.ts";

/** A Pulumi release archive for this platform, available from two sites. */
export interface Archive {
  /** Its URL on GitHub. */
  readonly release: string;
  /** Its path on Pulumi's download site, and on a mirror of that. */
  readonly path: string;
  /** Name of the release's list of checksums, which is beside the archive on both sites. */
  readonly checksums: string;
}

/** An archive on a site that serves it. The URLs may have a password. */
export interface Download {
  readonly url: string;
  readonly checksumsUrl: string;
  /** HTTP statuses with which the site says that it lacks a file. */
  readonly notFound: readonly number[];
}

const SITE = "https://get.pulumi.com";
/** S3 answers 403 for a missing file, unless the client may list the bucket. */
const NOT_ON_MIRROR = [403, 404];
const MOST_LIST_BYTES = 2 ** 20;

const locations = (
  repository: string,
  version: string,
  folder: string,
  file: string,
): Omit<Archive, "checksums"> => ({
  release: `https://github.com/pulumi/${repository}/releases/download/v${version}/${file}`,
  path: `releases/${folder}/${file}`,
});

export const cliArchive = (version: string): Archive => ({
  ...locations(
    "pulumi",
    version,
    "sdk",
    `pulumi-v${version}-${process.platform}-${process.arch}.tar.gz`,
  ),
  checksums: `pulumi-${version}-checksums.txt`,
});

/** Providers use Go's architecture names. */
export function providerArchive(name: string, version: string): Archive {
  const machine = `${process.platform}-${process.arch === "x64" ? "amd64" : process.arch}`;
  return {
    ...locations(
      `pulumi-${name}`,
      version,
      "plugins",
      `pulumi-resource-${name}-v${version}-${machine}.tar.gz`,
    ),
    checksums: `pulumi-${name}_${version}_checksums.txt`,
  };
}

/** Where archives come from, for the plan of the set-up. */
export const downloadOrigin = (): string =>
  process.env.DOCKERNET_PULUMI_MIRROR ? "from your mirror" : "official download";

/**
 * Finds a site that serves an archive, if any. If DOCKERNET_PULUMI_MIRROR is set, only the mirror
 * is tried, and it must have the archive.
 */
export async function findArchive(archive: Archive): Promise<Download | undefined> {
  const mirror = process.env.DOCKERNET_PULUMI_MIRROR;
  const url = await (mirror ? requireServed(mirror, archive.path) : officialUrl(archive));
  if (url === undefined) return undefined;
  return {
    url,
    checksumsUrl: `${dirname(url)}/${archive.checksums}`,
    notFound: mirror ? NOT_ON_MIRROR : [404],
  };
}

async function officialUrl({ release, path }: Archive): Promise<string | undefined> {
  const urls = [release, `${SITE}/${path}`];
  const statuses = await Promise.all(urls.map(statusOf));
  return urls[statuses.indexOf(200)];
}

async function requireServed(mirror: string, path: string): Promise<string> {
  const setting = "environment variable DOCKERNET_PULUMI_MIRROR";
  if (!/^https?:\/\//.test(mirror) || !URL.canParse(mirror)) {
    throw new SetupError(
      `${setting}: expected an http or https URL, got ${masked(mirror)}; ${ENCODING_HINT}`,
    );
  }
  const url = `${mirror.replace(/\/+$/, "")}/${path}`;
  const status = await statusOf(url);
  if (status === 200) return url;
  const answer = status === undefined ? "does not answer" : `answers with HTTP status ${status}`;
  throw new SetupError(`${masked(url)} ${answer}; correct or unset the ${setting}`);
}

/** Downloads an archive to a temporary file and verifies it. The file is removed after `use`. */
export async function withArchive(
  download: Download,
  use: (file: string) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "dockernet-download-"));
  try {
    const file = join(folder, "archive.tar.gz");
    await save(download.url, file);
    await verify(download, file);
    await use(file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Throws unless the archive matches its checksum, or the site has no list of checksums. */
async function verify({ url, checksumsUrl, notFound }: Download, file: string): Promise<void> {
  const name = basename(url);
  const source = masked(checksumsUrl);
  const list = `${file}.checksums`;
  const status = await save(checksumsUrl, list, notFound);
  if (status !== 200)
    return say(
      `warning: installing ${name} unverified: ${source} answers with HTTP status ${status}`,
    );

  const refusal = (why: string) =>
    new SetupError(
      `${name} was not installed: ${why}. Try again; on a mirror, copy both files from the release`,
    );
  if (statSync(list).size > MOST_LIST_BYTES)
    throw refusal(`${source} has more than ${MOST_LIST_BYTES} bytes`);
  const listed = listedChecksum(readFileSync(list, "utf8"), name);
  if (!listed) throw refusal(`${source} has no checksum for it`);
  const digest = await digestOf(file, listed.algorithm);
  if (digest !== listed.digest)
    throw refusal(`its ${listed.algorithm} is ${digest}, but ${source} has ${listed.digest}`);
  say(`${name} matches its ${listed.algorithm} in ${source}`);
}
