import { Agent, request } from "node:http";
import { performance } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";

/**
 * A group of HTTP clients that request a page in a loop. Each client sends one request at a time.
 */
export interface ClientGroup {
  readonly name: string;
  readonly clients: number;
  /**
   * The URLs that the clients request, round-robin. A request that fails at one URL is retried at
   * the next URL, as a load balancer would do.
   */
  readonly urls: readonly string[];
  /** True if the clients reuse a connection for several requests. */
  readonly keepAlive: boolean;
  /**
   * How long the group avoids a URL after a failure, even if no other URL is left. This imitates
   * nginx's `fail_timeout`.
   * @default 0
   */
  readonly avoidMs?: number;
  /** The timeout for establishing a connection. */
  readonly connectMs: number;
}

/** The responses, failures and delays that one group of clients observed. */
export interface GroupReport {
  readonly group: ClientGroup;
  /** The bodies of the responses with status 200. */
  readonly answers: readonly string[];
  /** The number of requests that failed at every URL. */
  readonly failed: number;
  /** The number of failed attempts, keyed by the connection's error code or the HTTP status. */
  readonly attempts: Readonly<Record<string, number>>;
  /** The duration of the slowest successful request, including the request's retries. */
  readonly slowestMs: number;
  /** The longest period in which no client of the group got a successful response. */
  readonly silentMs: number;
}

/** Running HTTP clients, which send requests until `stop` is called. */
export interface Load {
  readonly stop: () => Promise<GroupReport[]>;
}

/**
 * The pause between two requests of one client. Without a pause, 200 clients would leave no CPU
 * time for the service under test.
 */
const PAUSE_MS = 100;
/**
 * The response timeout, which equals nginx's default. The timeout is long because 200 clients on a
 * busy machine can wait for seconds, and a slow response is not a failure.
 */
const ANSWER_MS = 60_000;

/** Starts the clients of every group, and returns a handle that stops the clients. */
export function startLoad(groups: readonly ClientGroup[]): Load {
  const ending = new AbortController();
  const running = groups.map((group) => runGroup(group, ending.signal));
  return {
    stop: () => {
      ending.abort();
      return Promise.all(running);
    },
  };
}

async function runGroup(group: ClientGroup, ending: AbortSignal): Promise<GroupReport> {
  const agent = new Agent({ keepAlive: group.keepAlive });
  const answers: string[] = [];
  const attempts: Record<string, number> = {};
  const avoided = new Map<string, number>();
  const isAsked = (url: string) => (avoided.get(url) ?? 0) <= performance.now();
  let failed = 0;
  let slowestMs = 0;
  let silentMs = 0;
  let answeredAt = performance.now();
  const answered = (text: string, began: number) => {
    const now = performance.now();
    answers.push(text);
    slowestMs = Math.max(slowestMs, now - began);
    silentMs = Math.max(silentMs, now - answeredAt);
    answeredAt = now;
  };
  const client = async (index: number) => {
    await sleep((index / group.clients) * PAUSE_MS);
    for (let requestIndex = index; !ending.aborted; requestIndex += 1, await sleep(PAUSE_MS)) {
      const start = requestIndex % group.urls.length;
      const order = [...group.urls.slice(start), ...group.urls.slice(0, start)].filter(isAsked);
      const began = performance.now();
      const text = await firstAnswer(order, agent, group.connectMs, (url, cause) => {
        attempts[cause] = (attempts[cause] ?? 0) + 1;
        if (group.avoidMs) avoided.set(url, performance.now() + group.avoidMs);
      });
      if (text === undefined) failed += 1;
      else answered(text, began);
    }
  };
  await Promise.all(Array.from({ length: group.clients }, (_, index) => client(index)));
  agent.destroy();
  silentMs = Math.max(silentMs, performance.now() - answeredAt);
  return { group, answers, failed, attempts, slowestMs, silentMs };
}

async function firstAnswer(
  urls: readonly string[],
  agent: Agent,
  connectMs: number,
  failedAt: (url: string, cause: string) => void,
): Promise<string | undefined> {
  for (const url of urls) {
    // A server may close a keep-alive connection just as a request is sent. In that case, retry the
    // request once on a new connection, as browsers do.
    for (const by of [agent, false] as const) {
      try {
        return await ask(url, by, connectMs);
      } catch (error) {
        const { message } = error as Error;
        failedAt(url, message);
        if (!message.endsWith(KEPT)) break;
      }
    }
  }
  return undefined;
}

const KEPT = " of a kept connection";

/**
 * Requests a URL, and returns the body if the status is 200. Otherwise rejects with an error whose
 * message is the HTTP status or the connection's error code.
 */
function ask(url: string, agent: Agent | false, connectMs: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const fail = (cause: string) =>
      reject(new Error(asking.reusedSocket ? `${cause}${KEPT}` : cause));
    const asking = request(url, { agent, timeout: ANSWER_MS }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("data", (part: string) => {
        text += part;
      });
      response.on("end", () =>
        response.statusCode === 200 ? resolve(text) : reject(new Error(`${response.statusCode}`)),
      );
      response.on("error", (error) => fail(codeOf(error)));
    });
    const connecting = setTimeout(() => asking.destroy(new Error("no connection")), connectMs);
    asking.on("socket", (socket) => {
      if (socket.connecting) socket.once("connect", () => clearTimeout(connecting));
      else clearTimeout(connecting);
    });
    asking.on("timeout", () => asking.destroy(new Error("no answer")));
    asking.on("error", (error) => fail(codeOf(error)));
    asking.on("close", () => clearTimeout(connecting));
    asking.end();
  });
}

const codeOf = (error: Error): string => (error as NodeJS.ErrnoException).code ?? error.message;
