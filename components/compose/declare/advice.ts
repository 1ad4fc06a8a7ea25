import type { Advice } from "../../container/watch/report.ts";
import type { ComposeModel } from "../model/types.ts";
import { serverSignsOf } from "../plan/life.ts";

/** Explains a service's failed start in the terms of the Compose file. */
export const adviceFor = (model: ComposeModel, name: string): Advice => ({
  missingCheck:
    "another service waits for this service's health, " +
    "but neither the service nor its image has a health check. " +
    "Add healthcheck to the service, or use the condition service_started",
  likelyCause({ found: { State }, hasBeenReady, expiredLimitSec }) {
    if (State.OOMKilled) return "the service ran out of memory.";
    const signs = serverSignsOf(model, name).join(", ");
    const hasQuit = ["exited", "restarting"].includes(State.Status) && State.ExitCode === 0;
    if (hasQuit) {
      return (
        `the command ends, or goes into the background, but ${name} is a server (${signs}). ` +
        "Run the program in the foreground. For a one-off task, remove what makes the service a server."
      );
    }
    if (expiredLimitSec === undefined || hasBeenReady) return undefined;
    return (
      `the service is broken, or needs more than ${expiredLimitSec} s to start. ` +
      "To wait longer, raise the project's `healthTimeoutSec`."
    );
  },
});
