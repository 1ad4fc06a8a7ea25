import * as pulumi from "@pulumi/pulumi";
import { connection, perRun } from "../pulumi/sdk.ts";
import { cached } from "../util/objects.ts";
import type { SessionLogin } from "./login.ts";
import { isRejection } from "./response.ts";
import { RETRY_PAUSES_MS } from "./retries.ts";
import { Session } from "./session.ts";

const WATCH_MS = 500;

const sessions = perRun(() => {
  const byLogin = new Map<string, Session>();
  const run = connection();
  // The process of an inline program (Automation API) goes on after the run.
  const watch = setInterval(() => {
    if (run?.isOpen()) return;
    clearInterval(watch);
    for (const session of byLogin.values()) session.close();
  }, WATCH_MS).unref();
  return byLogin;
});

export function sessionFor(login: SessionLogin): Session {
  const pausesMs = RETRY_PAUSES_MS[pulumi.runtime.isDryRun() ? "preview" : "update"];
  return cached(sessions(), login.id, () => new Session(login, pausesMs));
}

/**
 * Lets failed logins be tried again after a step. Any step may have started a host, but only a step
 * at the same `address` is likely to have changed who may log in.
 */
export function forgetFailedLogins(address: string | undefined): void {
  for (const session of sessions().values())
    session.forgetFailure(
      (response) => session.login.address === address || !isRejection(response),
    );
}
