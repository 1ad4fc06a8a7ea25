import { spawnSync } from "node:child_process";

const TIMEOUT_MS = 5_000;

const listAgentKeys = (socket: string | undefined) =>
  spawnSync("ssh-add", ["-l"], {
    encoding: "utf8",
    env: { ...process.env, SSH_AUTH_SOCK: socket },
    timeout: TIMEOUT_MS,
  });

/**
 * Returns the error from ssh-add(1) if the SSH agent cannot be used, or undefined if the agent
 * holds a key.
 */
export function agentProblem(socket = process.env.SSH_AUTH_SOCK): string | undefined {
  const { status, stdout, stderr, error } = listAgentKeys(socket);
  if (status === 0) return undefined;
  const message = error?.message ?? (stderr.trim() || stdout.trim());
  return message.replace(/\.$/, "");
}

export const fingerprintsIn = (printed: string | null): string[] =>
  printed?.match(/(?<=^\d+ )SHA256:\S+/gm) ?? [];

/**
 * Returns the fingerprints of the SSH agent's keys, in the order in which the keys are offered to a
 * host.
 */
export const agentKeys = (): string[] =>
  fingerprintsIn(listAgentKeys(process.env.SSH_AUTH_SOCK).stdout);
