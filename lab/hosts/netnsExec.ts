import { existsSync } from "node:fs";
import type { Container } from "./containers.ts";
import type { HostSession } from "./session.ts";

/**
 * Returns the command prefix that runs a command in a named network namespace. The prefix needs
 * root.
 */
export const netnsExec = (namespace: string): string[] => ["ip", "netns", "exec", namespace];

/**
 * Returns the command prefix that runs a command in the network namespace of a process. The command
 * still sees the host's files and users. The prefix needs root.
 */
export const netnsExecOfProcess = (pid: number): string[] => [
  "nsenter",
  "--net",
  "--target",
  String(pid),
];

/**
 * True if the current user is not root on the host, and so cannot enter namespaces or list firewall
 * rules.
 */
export const needsRoot = ({ local, isUnprivileged = false }: HostSession): boolean =>
  local ? process.getuid?.() !== 0 : isUnprivileged;

/**
 * Returns the command prefix that runs a local command in a container's network namespace, or
 * undefined unless the user is root and the container runs on this machine. The prefix is much
 * faster than `docker exec`, but enters only the network namespace, so use the prefix only to
 * inspect networking.
 */
export function netnsExecOfContainer(
  session: HostSession,
  { pid, namespaceFile }: Container,
): string[] | undefined {
  const { local } = session;
  const canEnter = local && !needsRoot(session) && pid !== 0 && existsSync(namespaceFile);
  return canEnter ? netnsExecOfProcess(pid) : undefined;
}
