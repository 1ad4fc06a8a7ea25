import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { scratchFolder } from "../workshop.ts";

/** Runs `act` while SSH_AUTH_SOCK points to a temporary SSH agent that holds the given keys. */
export const withAgent = async <T>(
  keys: readonly string[],
  act: () => T | Promise<T>,
): Promise<T> => {
  const socket = join(scratchFolder(), "agent");
  const agent = spawn("ssh-agent", ["-D", "-a", socket], { stdio: ["ignore", "pipe", "ignore"] });
  try {
    await once(agent.stdout, "data");
    process.env.SSH_AUTH_SOCK = socket;
    if (keys.length > 0) execFileSync("ssh-add", ["-q", ...keys], { stdio: "ignore" });
    return await act();
  } finally {
    delete process.env.SSH_AUTH_SOCK;
    agent.kill();
    await once(agent, "exit");
  }
};
