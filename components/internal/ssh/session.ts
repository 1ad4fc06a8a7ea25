import { setTimeout as sleep } from "node:timers/promises";
import { type Question, type SessionShell, SSH_FAILED } from "../shell/hostShell.ts";
import type { Finding } from "../util/finding.ts";
import { TimeoutError } from "../util/run.ts";
import { Connection, ConnectionLost } from "./connection.ts";
import type { SessionLogin } from "./login.ts";
import { isRejection, type LoginResponse } from "./response.ts";
import { isWorthRetrying, keepMs } from "./retries.ts";

/** The limit of a question that has none of its own. */
const LONGEST_MS = 600_000;

/** Thrown for each question to a host whose login has failed. */
export class LoginError extends Error {
  readonly code = SSH_FAILED;
  readonly response: LoginResponse;
  readonly advice: Finding | undefined;

  constructor(response: LoginResponse, advice: Finding | undefined) {
    const cause = [advice?.what, advice?.why].filter(Boolean).join("; ");
    super(advice ? `${cause}. Fix: ${advice.fix}` : response.reason);
    this.response = response;
    this.advice = advice;
  }
}

/**
 * Carries all questions to one host. The session logs in with the first question, and again only
 * after the connection was lost. A failed login stays the answer to every question for as long as
 * {@link keepMs} says, or until {@link forgetFailure}.
 */
export class Session {
  readonly login: SessionLogin;
  private readonly ending = new AbortController();
  private attempt: Promise<Connection | LoginError> | undefined;
  private outcome: Connection | LoginError | undefined;
  /** True if the user's shared connection may be dead, so that a login over it would hang. */
  private distrustsSharing = false;

  private readonly retryPausesMs: readonly number[];
  /** Only a login that works resets this count, so that a dead host costs the pauses once. */
  private retryCount = 0;
  /** As for `performance.now`. */
  private failureExpiry = Infinity;

  constructor(login: SessionLogin, retryPausesMs: readonly number[] = []) {
    this.login = login;
    this.retryPausesMs = retryPausesMs;
  }

  shell(sudo = false): SessionShell {
    return { session: this, login: this.login.name, slowness: this.login.slowness, sudo };
  }

  /** Logs in if necessary. Returns undefined if the login works. */
  async failure(): Promise<LoginError | undefined> {
    const outcome = await this.connect();
    return outcome instanceof LoginError ? outcome : undefined;
  }

  /** Lets the next question try again, if the login has failed in a way that `mayBeMended`. */
  forgetFailure(mayBeMended: (response: LoginResponse) => boolean = () => true): void {
    if (this.outcome instanceof LoginError && mayBeMended(this.outcome.response)) this.reset();
  }

  /** The time limit includes the login. */
  async ask(question: Question): Promise<Buffer> {
    const { timeoutMs = LONGEST_MS } = question;
    const limit = new AbortController();
    const { signal } = limit;
    const timer = setTimeout(
      () => limit.abort(new TimeoutError(`no answer within ${timeoutMs / 1000} s`)),
      timeoutMs,
    );
    const withdraw = () => limit.abort(question.signal?.reason);
    if (question.signal?.aborted) withdraw();
    question.signal?.addEventListener("abort", withdraw, { once: true });
    try {
      return await this.askOnce({ ...question, signal }, signal).catch((error) => {
        if (!(error instanceof ConnectionLost) || question.changesHost) throw error;
        // The host may have rebooted, or a step has changed the user's groups.
        return this.askOnce({ ...question, signal }, signal);
      });
    } finally {
      clearTimeout(timer);
    }
  }

  close(): void {
    this.ending.abort();
  }

  private async askOnce(question: Question, signal: AbortSignal): Promise<Buffer> {
    signal.throwIfAborted();
    const aborted = new Promise<never>((_, reject) =>
      signal.addEventListener("abort", () => reject(signal.reason), { once: true }),
    );
    const outcome = await Promise.race([this.connect(), aborted]);
    if (outcome instanceof LoginError) throw outcome;
    return outcome.ask(question);
  }

  private connect(): Promise<Connection | LoginError> {
    if (this.outcome instanceof Connection && !this.outcome.isOpen) {
      this.distrustsSharing ||= this.outcome.hasFallenSilent;
      this.reset();
    }
    if (performance.now() >= this.failureExpiry) this.forgetFailure();
    this.attempt ??= this.logIn();
    return this.attempt;
  }

  private async logIn(): Promise<Connection | LoginError> {
    const start = performance.now();
    const opened = await this.open();
    if (opened instanceof Connection) {
      this.retryCount = 0;
      this.outcome = opened;
      return opened;
    }
    const failed = { response: opened, durationMs: performance.now() - start };
    if (isWorthRetrying(failed, this.login.slowness) && (await this.awaitRetry()))
      return this.logIn();
    this.failureExpiry = performance.now() + keepMs(failed);
    this.outcome = new LoginError(opened, this.login.adviceOn(opened));
    return this.outcome;
  }

  /** Returns false if no retry is left, or if the session has ended. */
  private async awaitRetry(): Promise<boolean> {
    const pauseMs = this.retryPausesMs[this.retryCount];
    if (pauseMs === undefined) return false;
    this.retryCount += 1;
    return sleep(pauseMs, true, { signal: this.ending.signal }).catch(() => false);
  }

  private async open(): Promise<Connection | LoginResponse> {
    const { unshared } = this.login;
    if (unshared && this.distrustsSharing) {
      const opened = await this.openWith(unshared);
      // With a second factor, the shared connection is the only way in.
      if (opened instanceof Connection || !isRejection(opened)) return opened;
    }
    return this.openWith(this.login);
  }

  private openWith(login: SessionLogin): Promise<Connection | LoginResponse> {
    return Connection.open(login, this.ending.signal).catch(
      ({ message }: Error): LoginResponse => ({ kind: "unclear", reason: message }),
    );
  }

  private reset(): void {
    this.attempt = undefined;
    this.outcome = undefined;
  }
}
