import { hash } from "node:crypto";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { VERSIONS } from "../../../toolchain/versions.ts";
import { builtOnce } from "../builtOnce.ts";
import { PACK } from "../clone.ts";
import { tarballOf } from "./packed.ts";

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
  run("npm", ["install", "--allow-git=all", "--no-audit", address, ...PEERS], {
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
 * Returns a project called `shop` from a template of the tarball, with the tarball installed as
 * `../dockernet.tgz`. All tests of a run share the project.
 */
export function installedTemplate(tarball: string, template: string): Promise<string> {
  const digest = hash("sha256", readFileSync(tarball));
  return builtOnce(`${template}-${digest}`, async (folder) => {
    const project = join(folder, "shop");
    copyFileSync(tarball, join(folder, "dockernet.tgz"));
    await run("tar", ["-xf", "dockernet.tgz"], { cwd: folder });
    await generate(join(folder, "package", template), "shop", project);
    await install(project, "../dockernet.tgz");
    return project;
  });
}

const generate = (template: string, name: string, folder: string) =>
  run("pulumi", ["new", template, "--generate-only", "--yes", "--name", name, "--dir", folder]);

/**
 * Creates a project in `folder` from the Pulumi template (TypeScript, CommonJS), with dockernet
 * installed from the packed tarball.
 */
export async function templateFromTarball(folder: string, name: string): Promise<void> {
  await generate(join(PROJECT, "template"), name, folder);
  const installed = await installedTemplate(await tarballOf(), "template");
  await run("cp", ["-a", "node_modules", "package.json", "package-lock.json", folder], {
    cwd: installed,
  });
}

export function writeProject(folder: string, main: string): void {
  const runtime = { name: "nodejs", options: { typescript: false } };
  writeFileSync(join(folder, "Pulumi.yaml"), JSON.stringify({ name: "package", main, runtime }));
}
