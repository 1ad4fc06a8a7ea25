import { existsSync, readdirSync, realpathSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { scratchFolder } from "./workshop.ts";

/** Linux programs that macOS either lacks or provides with different options. */
const LINUX_ONLY = [
  "timeout",
  "flock",
  "setsid",
  "sha256sum",
  "base64",
  "stat",
  "xargs",
  "readlink",
  "realpath",
  "tac",
  "ip",
  "ss",
];

/** Returns the current PATH with the Linux-only programs hidden, to imitate a macOS workstation. */
export function pathWithoutGnu(): string {
  const folders = (process.env.PATH ?? "").split(delimiter).filter((folder) => existsSync(folder));
  return [...new Set(folders.map((folder) => realpathSync(folder)))]
    .map(withoutGnu)
    .join(delimiter);
}

function withoutGnu(folder: string): string {
  if (!LINUX_ONLY.some((name) => existsSync(join(folder, name)))) return folder;
  const links = scratchFolder();
  for (const name of readdirSync(folder)) {
    if (!LINUX_ONLY.includes(name)) symlinkSync(join(folder, name), join(links, name));
  }
  return links;
}
