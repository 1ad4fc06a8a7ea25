import { setTimeout } from "node:timers/promises";
import { runScript, type ScriptShell, sshShell, textOf } from "../../internal/shell/hostShell.ts";
import {
  loginOfShell,
  pinnedLogin,
  type SessionLogin,
  withAnyHostKey,
} from "../../internal/ssh/login.ts";
import type { LoginResponse } from "../../internal/ssh/response.ts";
import { RATE_LIMIT_MS } from "../../internal/ssh/retries.ts";
import { Session } from "../../internal/ssh/session.ts";
import { errorTail } from "../../internal/util/run.ts";
import type { Machine } from "./recorded.ts";
import { loginOfConnection } from "./recordedLogin.ts";

/** What a login says about a recorded machine. `unclear` says nothing. */
export interface Response {
  readonly kind: "answers" | "silent" | "other key" | "unclear";
  readonly reason: string;
}

export const isAway = ({ kind }: Response): boolean => kind === "silent" || kind === "other key";

export function loginOn(machine: Machine): SessionLogin {
  const { access, vmSerial } = machine;
  if ("sshOptions" in access)
    return loginOfShell(sshShell({ ...machine, user: access.user }, access.sshOptions), "fresh");
  const agentSocket = process.env.SSH_AUTH_SOCK;
  return pinnedLogin(loginOfConnection(access.login, { agentSocket, slowness: 1, vmSerial }));
}

/** For commands. A Pulumi program has a session for the whole run. */
function inOwnSession<T>(machine: Machine, use: (session: Session) => Promise<T>): Promise<T> {
  const session = new Session(loginOn(machine));
  return use(session).finally(() => session.close());
}

/** Calls `use` with a shell that logs in as the state has recorded, and runs no command twice. */
export async function onMachine<T>(
  machine: Machine,
  use: (shell: ScriptShell) => Promise<T>,
): Promise<T> {
  const sudo = usesSudo(machine);
  return inOwnSession(machine, (session) => use({ ...session.shell(sudo), changesHost: true }));
}

export const usesSudo = ({ access }: Machine): boolean => "sudo" in access && access.sudo;

/** Runs a script that only reads, and returns the output. */
export type AskMachine = (
  machine: Machine,
  script: string,
  trust?: "any host key",
) => Promise<string | Error>;

const QUESTION_MS = 60_000;

/** For commands: gives `use` a way to ask machines, with one login for each machine. */
export async function askingMachines<T>(use: (ask: AskMachine) => Promise<T>): Promise<T> {
  const sessions = new Map<string, Session>();
  const ask: AskMachine = (machine, script, trust) => {
    const login = trust ? withAnyHostKey(loginOn(machine)) : loginOn(machine);
    const session = sessions.get(login.id) ?? new Session(login);
    sessions.set(login.id, session);
    return runScript(session.shell(usesSudo(machine)), script, { timeoutMs: QUESTION_MS }).then(
      textOf,
      (error) => new Error(errorTail(error, 1)),
    );
  };
  try {
    return await use(ask);
  } finally {
    await Promise.all([...sessions.values()].map((session) => session.close()));
  }
}

/** Asks whether a machine still answers with its recorded host key. */
export const knock = async (machine: Machine): Promise<Response> => inOwnSession(machine, knockIn);

/** A refusal counts as silence only if the refusal outlasts a firewall's rate limit. */
export async function knockIn(session: Session, pauseMs = RATE_LIMIT_MS): Promise<Response> {
  const first = (await session.failure())?.response;
  if (first?.kind !== "refuses" || first.isOfJump) return verdictOn(first);
  await setTimeout(pauseMs);
  session.forgetFailure((response) => response === first);
  return verdictOn((await session.failure())?.response);
}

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
