import { statfsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";

/**
 * Who may write to a file's folder:
 * - `own`: the folder is on the root file system or in memory, which a container has to itself.
 * - `machine`: the folder is on another local file system, such as a volume of several containers.
 * - `network`: other machines too, or nothing is known.
 */
export type Sharing = "own" | "machine" | "network";

/** The types of statfs(2) for NFS, CIFS, SMB2, Ceph, 9P and FUSE. */
const NETWORK_TYPES = [0x6969, 0xff534d42, 0xfe534d42, 0xc36400, 0x1021997, 0x65735546];
const TMPFS = 0x1021994;

/** `file` is a path, or a URL in a backend. */
export function sharingOf(file: string): Sharing {
  try {
    const folder = dirname(file.startsWith("/") ? file : fileURLToPath(file));
    const { type } = statfsSync(folder);
    if (NETWORK_TYPES.includes(type)) return "network";
    return type === TMPFS || statSync(folder).dev === statSync("/").dev ? "own" : "machine";
  } catch {
    return "network";
  }
}
