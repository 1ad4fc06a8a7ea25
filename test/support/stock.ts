import { delimiter, join, sep } from "node:path";
import { run } from "../../components/internal/util/run.ts";
import { scratchFolder } from "./workshop.ts";

/** The versions of Node.js and npm on a user's machine. */
export interface Stock {
  readonly node: string;
  readonly npm: string;
}

/** The oldest Node.js that `engines` in package.json allows, with the bundled version of npm. */
export const NODE_20: Stock = { node: "20.19.0", npm: "10.8.2" };
/** Enough for a checkout, which installs a Node.js of its own, but not for the package. */
export const UBUNTU_24_04: Stock = { node: "18.19.1", npm: "9.2.0" };
export const DEBIAN_13: Stock = { node: "20.19.2", npm: "9.2.0" };
export const NEWEST: Stock = { node: "26.15.1", npm: "12.2.3" };

/**
 * Returns true if a PATH entry is inside node_modules, which means that npm or this project's
 * commands added the entry.
 */
export const isPackageFolder = (folder: string): boolean =>
  folder.split(sep).includes("node_modules");

/**
 * Installs the given versions of Node.js and npm in a temporary folder, and returns the folder that
 * contains `node`, `npm` and `npx`.
 */
export async function installStock({ node, npm }: Stock): Promise<string> {
  const folder = scratchFolder();
  const packages = [`node-${process.platform}-${process.arch}@${node}`, `npm@${npm}`];
  await run("npm", [
    "install",
    "--prefix",
    folder,
    "--prefer-offline",
    "--ignore-scripts",
    "--no-audit",
    ...packages,
  ]);
  return join(folder, "node_modules", ".bin");
}

/** Returns a PATH that starts with the folder `commands` and omits this checkout's commands. */
export function pathWith(commands: string): string {
  const system = (process.env.PATH ?? "")
    .split(delimiter)
    .filter((folder) => !isPackageFolder(folder));
  return [commands, ...system].join(delimiter);
}
