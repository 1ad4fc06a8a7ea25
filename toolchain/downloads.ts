import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { save, statusOf } from "./network.ts";
import { SetupError } from "./step.ts";

/** A Pulumi release archive for this platform, available from two sites. */
export interface Archive {
  /** Its URL on GitHub. */
  readonly release: string;
  /** Its path on Pulumi's download site, and on a mirror of that. */
  readonly path: string;
}

const SITE = "https://get.pulumi.com";

const archive = (repository: string, version: string, folder: string, file: string): Archive => ({
  release: `https://github.com/pulumi/${repository}/releases/download/v${version}/${file}`,
  path: `releases/${folder}/${file}`,
});

export const cliArchive = (version: string): Archive =>
  archive("pulumi", version, "sdk", `pulumi-v${version}-${process.platform}-${process.arch}.tar.gz`);

/** Providers use Go's architecture names. */
export function providerArchive(name: string, version: string): Archive {
  const machine = `${process.platform}-${process.arch === "x64" ? "amd64" : process.arch}`;
  return archive(`pulumi-${name}`, version, "plugins", `pulumi-resource-${name}-v${version}-${machine}.tar.gz`);
}

/**
 * Finds a URL that serves an archive, if any. If DOCKERNET_PULUMI_MIRROR is set, only the mirror is tried, and it must
 * have the archive.
 */
export async function findArchive({ release, path }: Archive): Promise<string | undefined> {
  const mirror = process.env.DOCKERNET_PULUMI_MIRROR;
  if (mirror) return requireServed(mirror, path);
  const urls = [release, `${SITE}/${path}`];
  const statuses = await Promise.all(urls.map(statusOf));
  return urls[statuses.indexOf(200)];
}

async function requireServed(mirror: string, path: string): Promise<string> {
  const setting = "environment variable DOCKERNET_PULUMI_MIRROR";
  if (!/^https?:\/\//.test(mirror) || !URL.canParse(mirror)) {
    throw new SetupError(`${setting}: expected an http or https URL, got ${mirror}`);
  }
  const url = `${mirror.replace(/\/+$/, "")}/${path}`;
  const status = await statusOf(url);
  if (status === 200) return url;
  const answer = status === undefined ? "does not answer" : `answers with HTTP status ${status}`;
  throw new SetupError(`${url} ${answer}; correct or unset the ${setting}`);
}

/** Downloads an archive to a temporary file, which is removed after `use`. */
export async function withArchive(url: string, use: (file: string) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "dockernet-download-"));
  try {
    const file = join(folder, "archive.tar.gz");
    await save(url, file);
    await use(file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
