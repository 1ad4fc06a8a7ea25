import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { digestOf, listedChecksum } from "./checksums.ts";
import { downloadToFile, ENCODING_HINT, maskUrlCredentials, statusOf } from "./network.ts";
import { SetupError, say } from "./step.ts";

/** A Pulumi release archive for this platform. Both GitHub and get.pulumi.com serve the archive. */
export interface Archive {
  /** The archive's URL on GitHub. */
  readonly release: string;
  /** The archive's path on get.pulumi.com, or on a mirror of that site. */
  readonly path: string;
  /** The name of the release's checksum file, which is in the same folder as the archive. */
  readonly checksums: string;
}

/**
 * The URLs from which to download an archive and its checksums. The URLs may contain a password.
 */
export interface Download {
  readonly url: string;
  readonly checksumsUrl: string;
}

const SITE = "https://get.pulumi.com";
const MAX_CHECKSUM_LIST_BYTES = 2 ** 20;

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

/**
 * Returns the release archive of a Pulumi provider. Unlike the CLI's archive, a provider's archive
 * uses Go's architecture names: amd64 instead of x64.
 */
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

/** Describes where Pulumi archives are downloaded from, for the set-up's "will install" message. */
export const downloadOrigin = (): string =>
  process.env.DOCKERNET_PULUMI_MIRROR ? "from your mirror" : "official download";

/**
 * Finds a site that serves a Pulumi archive, or returns undefined. If DOCKERNET_PULUMI_MIRROR is
 * set, tries only that mirror, and throws if the mirror does not serve the archive.
 */
export async function findArchive(archive: Archive): Promise<Download | undefined> {
  const mirror = process.env.DOCKERNET_PULUMI_MIRROR;
  const url = await (mirror ? requireServed(mirror, archive.path) : officialUrl(archive));
  if (url === undefined) return undefined;
  return { url, checksumsUrl: `${dirname(url)}/${archive.checksums}` };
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
      `${setting}: expected an http or https URL, got ${maskUrlCredentials(mirror)}; ${ENCODING_HINT}`,
    );
  }
  const url = `${mirror.replace(/\/+$/, "")}/${path}`;
  const status = await statusOf(url);
  if (status === 200) return url;
  const answer = status === undefined ? "does not answer" : `answers with HTTP status ${status}`;
  throw new SetupError(`${maskUrlCredentials(url)} ${answer}; correct or unset the ${setting}`);
}

/**
 * Downloads an archive to a temporary file, verifies the checksum, and calls `use` with the file.
 * The file is removed afterwards.
 */
export async function withArchive(
  download: Download,
  use: (file: string) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "dockernet-download-"));
  try {
    const file = join(folder, "archive.tar.gz");
    await downloadToFile(download.url, file);
    await verify(download, file);
    await use(file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Throws unless a downloaded archive matches the published checksum. */
async function verify({ url, checksumsUrl }: Download, file: string): Promise<void> {
  const name = basename(url);
  const source = maskUrlCredentials(checksumsUrl);
  const refusal = (why: string) =>
    new SetupError(
      `${name} was not installed: ${why}. Try again; on a mirror, copy both files from the release`,
    );
  const list = `${file}.checksums`;
  await downloadToFile(checksumsUrl, list).catch((error: Error) => {
    throw refusal(error.message);
  });
  if (statSync(list).size > MAX_CHECKSUM_LIST_BYTES)
    throw refusal(`${source} has more than ${MAX_CHECKSUM_LIST_BYTES} bytes`);
  const listed = listedChecksum(readFileSync(list, "utf8"), name);
  if (!listed) throw refusal(`${source} has no checksum for it`);
  const digest = await digestOf(file, listed.algorithm);
  if (digest !== listed.digest)
    throw refusal(`its ${listed.algorithm} is ${digest}, but ${source} has ${listed.digest}`);
  say(`${name} matches its ${listed.algorithm} in ${source}`);
}
