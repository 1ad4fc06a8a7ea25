import type { ChildProcessWithoutNullStreams } from "node:child_process";
import type { Socket } from "node:net";
import { openShell, type Question, SSH_FAILED } from "../shell/hostShell.ts";
import { readScriptWithoutComments } from "../shell/scriptText.ts";
import { stripControlCharacters } from "../util/controlCharacters.ts";
import { quote } from "../util/quote.ts";
import { ANSWER_LIMIT_MIB, Answer } from "./answer.ts";
import { type Heartbeat, startHeartbeat } from "./heartbeat.ts";
import type { SessionLogin } from "./login.ts";
import { RecordReader, type SessionRecord } from "./records.ts";
import { type LoginResponse, responseIn } from "./response.ts";

// All questions travel through one shell on the host. With ssh's own sharing (ControlMaster), each
// question would cost a process, a login shell and three round trips, and sshd may allow only one
// question at a time (MaxSessions).

const SERVE = readScriptWithoutComments(new URL("serve.sh", import.meta.url));
/** As `sh -s`, bash would read the script byte by byte, which takes a millisecond per kilobyte. */
const RUN_INPUT = `sh -c 'dockernet_input=$(cat) && eval "$dockernet_input"'`;
/** Ends a login whose shell hangs. ssh gives up much earlier on a host that is off. */
const LOGIN_MS = 30_000;
const KEPT_CHARACTERS = 4000;

/** Thrown for a question that the connection has ended without answering. */
export class ConnectionLost extends Error {
  readonly code = SSH_FAILED;
}

interface Pending {
  readonly answer: Answer;
  readonly resolve: (output: Buffer) => void;
  readonly reject: (error: unknown) => void;
}

const running = new Set<ChildProcessWithoutNullStreams>();
// ssh would wait for a question that hangs on the host.
process.on("exit", () => {
  for (const ssh of running) ssh.kill();
});

/** One ssh process. An idle connection does not keep Node.js running. */
export class Connection {
  private readonly ssh: ChildProcessWithoutNullStreams;
  private readonly login: SessionLogin;
  private readonly pending = new Map<number, Pending>();
  private readonly reader = new RecordReader();
  private readonly opening: Promise<LoginResponse>;
  private respond: (response: LoginResponse) => void = () => undefined;
  private lastNumber = 0;
  private errors = "";
  private whyClosed: string | undefined;
  private heartbeat: Heartbeat | undefined;
  /** True if the connection was closed because the host no longer replied. */
  hasFallenSilent = false;

  /** Logs in. Returns ssh's response instead of a connection if the login fails. */
  static async open(login: SessionLogin, signal: AbortSignal): Promise<Connection | LoginResponse> {
    const { shell, removeKeys } = await login.prepare();
    const connection = new Connection(openShell({ ...shell, sudo: false }), login);
    const limitSec = Math.ceil((LOGIN_MS * login.slowness) / 1000);
    const tooLate = () => connection.close(`no answer within ${limitSec} s`);
    const timer = setTimeout(tooLate, 1000 * limitSec);
    const end = () => connection.close();
    signal.addEventListener("abort", end);
    connection.ssh.on("close", () => signal.removeEventListener("abort", end));
    if (signal.aborted) end();
    const response = await connection.opening;
    clearTimeout(timer);
    removeKeys();
    return response.kind === "answers" ? connection : response;
  }

  private constructor(ssh: ChildProcessWithoutNullStreams, login: SessionLogin) {
    this.ssh = ssh;
    this.login = login;
    this.opening = new Promise((resolve) => {
      this.respond = resolve;
    });
    running.add(ssh);
    ssh.on("error", ({ message }) => this.close(message));
    ssh.on("close", (code) => this.onEnd(code));
    ssh.stderr.on("data", (part) => {
      this.errors = `${this.errors}${part}`.slice(-KEPT_CHARACTERS);
    });
    ssh.stdout.setEncoding("utf8").on("data", (part: string) => {
      this.heartbeat?.noteLife();
      for (const record of this.reader.read(part)) this.onRecord(record);
    });
    ssh.stdin.write(`${SERVE}\n`);
    ssh.unref();
    for (const stream of [ssh.stdin, ssh.stdout, ssh.stderr]) (stream as Socket).unref?.();
  }

  get isOpen(): boolean {
    return this.whyClosed === undefined;
  }

  /**
   * Returns the question's standard output, or throws a `CommandFailure`. The caller must keep
   * Node.js running, as with the timer of a time limit.
   */
  ask(question: Question): Promise<Buffer> {
    const { input, sudo, signal, onLine } = question;
    if (!this.isOpen) return Promise.reject(new ConnectionLost(this.whyClosed));
    if (signal?.aborted) return Promise.reject(signal.reason);
    this.lastNumber += 1;
    const number = this.lastNumber;
    const relay = onLine ? "by_line" : "in_pieces";
    const command = sudo ? `sudo -n ${RUN_INPUT}` : RUN_INPUT;
    this.ssh.stdin.write(`printf '%s' ${quote(input)} | ask ${number} ${relay} ${command} &\n`);
    return new Promise<Buffer>((resolve, reject) => {
      this.pending.set(number, { answer: new Answer(onLine), resolve, reject });
      signal?.addEventListener("abort", () => reject(signal.reason), { once: true });
    }).finally(() => this.pending.delete(number));
  }

  close(reason = "the session has ended"): void {
    if (!this.isOpen) return;
    this.whyClosed = reason;
    this.heartbeat?.stop();
    running.delete(this.ssh);
    this.ssh.kill();
    for (const stream of this.ssh.stdio) stream?.destroy();
    this.respond({ kind: "unclear", reason });
    for (const { reject } of this.pending.values()) reject(new ConnectionLost(reason));
  }

  private onRecord(record: SessionRecord): void {
    const { number, kind, text } = record;
    const pending = this.pending.get(number);
    if (kind === "ready") this.onReady();
    else if (kind === "stale") this.close("the user's groups have changed");
    else if (kind === "end" && pending) this.finish(pending, text);
    else if (pending) this.collect(pending, record);
  }

  private onReady(): void {
    const ping = () => this.ssh.stdin.write("say 0 alive\n");
    this.heartbeat ??= startHeartbeat(this.login.slowness, ping, (seconds) => {
      this.hasFallenSilent = true;
      this.close(`the connection to ${this.login.name} has been silent for ${seconds} s`);
    });
    this.respond({ kind: "answers", reason: "the login works" });
  }

  private collect({ answer, reject }: Pending, record: SessionRecord): void {
    answer.add(record);
    if (!answer.isTooLong) return;
    const reason = `a command on ${this.login.name} printed more than the limit of ${ANSWER_LIMIT_MIB} MiB`;
    reject(new Error(reason));
    // Only the end of the connection stops the command.
    this.close(reason);
  }

  private finish({ answer, resolve, reject }: Pending, exitCode: string): void {
    const { name } = this.login;
    const outputs = answer.outputs();
    if (!outputs) {
      reject(new Error(`a part of the output of a command on ${name} was lost`));
    } else if (exitCode === "0") {
      resolve(outputs.stdout);
    } else {
      const error = new Error(`a command failed on ${name}, with exit code ${exitCode}`);
      const printed = { stdout: String(outputs.stdout), stderr: String(outputs.stderr) };
      reject(Object.assign(error, { code: Number(exitCode), ...printed }));
    }
  }

  private onEnd(code: number | null): void {
    const response =
      code === SSH_FAILED || code === null
        ? responseIn(this.errors, this.login.address)
        : this.endOfLoginShell(code);
    const reason = response.reason || "the connection has ended";
    this.respond({ ...response, reason });
    this.close(reason);
  }

  /** Cloud images turn root away with a forced command that names the right user. */
  private endOfLoginShell(code: number): LoginResponse {
    const said = this.reader.noise || this.errors.trim().split("\n").at(-1)?.slice(0, 100);
    const reason =
      `the login shell of ${this.login.name} ended with exit code ${code} ` +
      `before it ran a command; it printed ${JSON.stringify(said)}`;
    return { kind: "no shell", reason: stripControlCharacters(reason) };
  }
}
