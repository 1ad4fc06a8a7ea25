import { existsSync } from "node:fs";
import { homedir, userInfo } from "node:os";

/**
 * Returns the home folder from the user's passwd entry, which the Pulumi CLI uses regardless of
 * HOME. The two differ in a CI container and under `sudo -E`. Falls back to HOME if the account has
 * no home folder.
 */
export function accountHome(): string {
  try {
    const { homedir: home } = userInfo();
    return existsSync(home) ? home : homedir();
  } catch {
    return homedir();
  }
}
