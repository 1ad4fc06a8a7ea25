import { setTimeout } from "node:timers/promises";
import { loginOfConnection } from "../host-script/hostSessions.ts";
import { type ScriptShell, sshShell } from "../host-script/hostShell.ts";
import { connection } from "../lib/pulumi/sdk.ts";
import { loginOfShell, pinnedLogin, type SessionLogin } from "../ssh-session/login.ts";
import type { LoginResponse } from "../ssh-session/response.ts";
import { Session } from "../ssh-session/session.ts";
import { sessionFor } from "../ssh-session/sessions.ts";
import type { Machine } from "./recorded.ts";

/** What a login says about a recorded machine. `unclear` says nothing. */
export interface Response {
  readonly kind: "answers" | "silent" | "other key" | "unclear";
  readonly reason: string;
}

/** `ufw limit` forgets a connection after 30 s. */
const RATE_LIMIT_MS = 31_000;

export const isAway = ({ kind }: Response): boolean => kind === "silent" || kind === "other key";

function loginOn(machine: Machine): SessionLogin {
  const { access, vmId } = machine;
  if ("sshOptions" in access)
    return loginOfShell(sshShell({ ...machine, user: access.user }, access.sshOptions), "fresh");
  const agentSocket = process.env.SSH_AUTH_SOCK;
  return pinnedLogin(loginOfConnection(access.login, { agentSocket, slowness: 1, vmId }));
}

/** Outside a run of a Pulumi program, the session ends with `use`. */
async function inSession<T>(machine: Machine, use: (session: Session) => Promise<T>): Promise<T> {
  if (connection()) return use(sessionFor(loginOn(machine)));
  const session = new Session(loginOn(machine));
  return use(session).finally(() => session.close());
}

/** Calls `use` with a shell that logs in as the state has recorded, and runs no command twice. */
export function onMachine<T>(
  machine: Machine,
  use: (shell: ScriptShell) => Promise<T>,
): Promise<T> {
  const sudo = "sudo" in machine.access && machine.access.sudo;
  return inSession(machine, (session) => use({ ...session.shell(sudo), changesHost: true }));
}

/**
 * Asks whether a machine still answers with its recorded host key. A refusal counts as silence only
 * if the refusal outlasts a firewall's rate limit.
 */
export const knock = (machine: Machine, pauseMs = RATE_LIMIT_MS): Promise<Response> =>
  inSession(machine, async (session) => {
    const first = (await session.failure())?.response;
    if (first?.kind !== "refuses" || first.isOfJump) return verdictOn(first);
    await setTimeout(pauseMs);
    session.forgetFailure((response) => response === first);
    return verdictOn((await session.failure())?.response);
  });

const VERDICTS = {
  answers: "answers",
  denied: "answers",
  "no shell": "answers",
  "other key": "other key",
  refuses: "silent",
  silent: "silent",
  "cut off": "unclear",
  unclear: "unclear",
} as const;

export function verdictOn(failure: LoginResponse | undefined): Response {
  if (!failure) return { kind: "answers", reason: "the login works" };
  return { kind: failure.isOfJump ? "unclear" : VERDICTS[failure.kind], reason: failure.reason };
}
