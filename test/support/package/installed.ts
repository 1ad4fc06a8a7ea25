import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { buildPackage } from "../../../toolchain/package/build.ts";
import { VERSIONS } from "../../../toolchain/versions.ts";
import { PACK } from "../clone.ts";

/**
 * The Pulumi packages to install, pinned to this project's versions so that the providers on this
 * machine match.
 */
export const PEERS = Object.entries(VERSIONS).map(
  ([name, version]) => `@pulumi/${name}@${version}`,
);

/**
 * Runs `npm install` with install scripts enabled, because npm would not compile the package if the
 * user's configuration sets `ignore-scripts`.
 */
const install = (cwd: string, address: string) =>
  run("npm", ["install", "--allow-git=all", address, ...PEERS], {
    cwd,
    env: { npm_config_ignore_scripts: "false" },
  });

/**
 * Creates an ES module project in `folder`, and installs dockernet into the project from a Git URL.
 */
export async function moduleFromGit(folder: string): Promise<void> {
  const repository = `${folder}-repository`;
  mkdirSync(repository);
  const commit = `${PACK} | tar -x -C "$2"; cd "$2"; git init --quiet; git add --all
    git -c user.name=test -c user.email=test@localhost commit --quiet --message test`;
  await run("sh", ["-euc", commit, "sh", PROJECT, repository]);
  writeModule(folder);
  await install(folder, `git+file://${repository}`);
}

/** Creates an ES module project without packages in the new `folder`. */
export function writeModule(folder: string): void {
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }));
  writeProject(folder, "index.ts");
}

/**
 * Creates a project in `folder` from the Pulumi template (TypeScript, CommonJS), and installs
 * dockernet into the project from the packed tarball.
 */
export async function templateFromTarball(folder: string, name: string): Promise<void> {
  await run("pulumi", [
    "new",
    join(PROJECT, "template"),
    "--generate-only",
    "--yes",
    "--name",
    name,
    "--dir",
    folder,
  ]);
  await install(folder, (await buildPackage(join(`${folder}-built`, "dockernet"))).path);
}

export function writeProject(folder: string, main: string): void {
  const runtime = { name: "nodejs", options: { typescript: false } };
  writeFileSync(join(folder, "Pulumi.yaml"), JSON.stringify({ name: "package", main, runtime }));
}
