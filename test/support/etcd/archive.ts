import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { build, type GoProgram, goFolder } from "../../../toolchain/offline/build.ts";
import { builtOnce } from "../builtOnce.ts";
import { serveFiles } from "../serveFiles.ts";

/** A tar archive with the same layout as an official etcd release. */
export interface PackedEtcd {
  readonly file: string;
  readonly version: string;
  readonly sha256: { readonly [arch in "amd64" | "arm64"]?: string };
}

/**
 * The etcd minor versions that tests build from source through the Go module proxy. The go.mod in
 * the folder v3.5 or v3.6 pins the exact release.
 */
export type Minor = "3.5" | "3.6";

const PACKAGES = {
  etcd: "go.etcd.io/etcd/server/v3",
  etcdctl: "go.etcd.io/etcd/etcdctl/v3",
  etcdutl: "go.etcd.io/etcd/etcdutl/v3",
};

const programs = (minor: Minor): GoProgram[] =>
  Object.entries(PACKAGES).map(([binary, path]) => ({
    name: `${binary}-${minor}`,
    folder: `test/support/etcd/v${minor}`,
    package: path,
    binary,
  }));

/**
 * Builds etcd from source, unless the build is cached, and packs the binaries into a release
 * archive.
 */
export const packEtcd = (minor: Minor): Promise<PackedEtcd> =>
  builtOnce(`etcd-${minor}`, (folder) => packInto(folder, minor));

async function packInto(folder: string, minor: Minor): Promise<PackedEtcd> {
  const all = programs(minor);
  const [first] = all as [GoProgram];
  const [, version = ""] =
    /^\s*go\.etcd\.io\/etcd\/server\/v3 v([\d.]+)/m.exec(
      readFileSync(join(goFolder(first), "go.mod"), "utf8"),
    ) ?? [];
  const arch = process.arch === "arm64" ? ("arm64" as const) : ("amd64" as const);
  const name = `etcd-v${version}-linux-${arch}`;
  mkdirSync(join(folder, name));
  for (const each of all) cpSync(await build(each), join(folder, name, each.binary));
  const file = join(folder, `${name}.tar.gz`);
  await run("tar", [
    "--create",
    "--use-compress-program",
    "gzip -1",
    "--file",
    file,
    "--directory",
    folder,
    name,
  ]);
  return {
    file,
    version,
    sha256: { [arch]: createHash("sha256").update(readFileSync(file)).digest("hex") },
  };
}

/**
 * Serves etcd archives over HTTP at `address`. The returned `sourceOf` gives the etcd source
 * setting that downloads one of the archives.
 */
export async function serveArchives(archives: readonly PackedEtcd[], address: string) {
  const { url, close } = await serveFiles(
    archives.map(({ file }) => file),
    address,
  );
  const sourceOf = ({ version, sha256 }: PackedEtcd) =>
    ({
      kind: "archive",
      version,
      sha256,
      url: `${url}/etcd-v${version}-linux-{arch}.tar.gz`,
    }) as const;
  return { sourceOf, close };
}
