import { setTimeout } from "node:timers/promises";
import * as z from "zod";

/**
 * One request to etcd with its response, in the format that the checker in
 * test/support/etcd/linearizable reads.
 */
export interface Operation extends Request, Partial<Answer> {
  readonly client: number;
  /**
   * When the request was sent (`call`) and when the response arrived (`return`), in nanoseconds. An
   * operation without a response may have taken effect at any later time, or never.
   */
  readonly call: number;
  readonly return?: number;
}

/**
 * A request to etcd: a write (`put`), a read (`get`), or a compare-and-swap (`cas`), which writes
 * only if the key has the expected value.
 */
export interface Request {
  readonly kind: "put" | "get" | "cas";
  readonly key: string;
  /** The value that a `put` or a `cas` writes. */
  readonly value?: string;
  readonly expected?: string;
}

interface Answer {
  /** The value that etcd returned for the key, or an empty string if the key does not exist. */
  readonly found: string;
  /** True if a compare-and-swap found the expected value and wrote the new value. */
  readonly swapped: boolean;
}

export const KEYS = Array.from({ length: 8 }, (_, index) => `history/${index}`);
const CLIENTS_PER_MEMBER = 2;
const ANSWER_MS = 2000;
/** How long a client pauses after an operation that got a response, and after one that got none. */
const PAUSE_MS = { usual: 10, unanswered: 200 };

const base64 = (text: string): string => Buffer.from(text).toString("base64");
const Range = z.object({ kvs: z.array(z.object({ value: z.string() })).default([]) });
const Txn = z.object({
  succeeded: z.boolean().default(false),
  responses: z.array(z.object({ response_range: Range.optional() })).default([]),
});

const valueIn = ({ kvs: [first] }: z.infer<typeof Range>): string =>
  first ? Buffer.from(first.value, "base64").toString() : "";

/**
 * Sends a request to the HTTP gateway of an etcd member's v3 API. Throws if the request times out
 * or the member responds with an error.
 */
async function send(url: string, path: string, body: object): Promise<unknown> {
  const signal = AbortSignal.timeout(ANSWER_MS);
  const response = await fetch(`${url}/v3/kv/${path}`, {
    method: "POST",
    body: JSON.stringify(body),
    signal,
  });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return JSON.parse(text);
}

/**
 * Reads a key through an etcd member. A `serializable` read returns the member's local copy without
 * asking the quorum, so the value may be stale.
 */
async function read(url: string, name: string, serializable = false): Promise<string> {
  return valueIn(Range.parse(await send(url, "range", { key: base64(name), serializable })));
}

async function ask(
  url: string,
  { kind, key: name, value = "", expected = "" }: Request,
): Promise<Partial<Answer>> {
  const key = base64(name);
  const put = { key, value: base64(value) };
  if (kind === "get") return { found: await read(url, name) };
  if (kind === "put") {
    await send(url, "put", put);
    return {};
  }
  const { succeeded, responses } = Txn.parse(
    await send(url, "txn", {
      compare: [{ key, target: "VALUE", result: "EQUAL", value: base64(expected) }],
      success: [{ request_put: put }],
      failure: [{ request_range: { key } }],
    }),
  );
  return succeeded
    ? { swapped: true }
    : { swapped: false, found: valueIn(Range.parse(responses[0]?.response_range)) };
}

/** Error codes which mean that the connection failed, so the request never reached etcd. */
const UNSENT = new Set(["ECONNREFUSED", "EHOSTUNREACH", "ENETUNREACH", "UND_ERR_CONNECT_TIMEOUT"]);

const isSent = (error: unknown): boolean =>
  !(
    error instanceof TypeError &&
    UNSENT.has((error.cause as { code?: string } | undefined)?.code ?? "")
  );

const now = (): number => Math.round(performance.now() * 1e6);

/**
 * Sends a request, and returns the operation to record in the history. Returns undefined if the
 * request cannot have changed anything: the request never reached etcd, or was a read that got no
 * response.
 */
async function operate(
  client: number,
  url: string,
  request: Request,
): Promise<Operation | undefined> {
  const call = now();
  try {
    const answer = await ask(url, request);
    return { client, ...request, call, ...answer, return: now() };
  } catch (error) {
    return request.kind !== "get" && isSent(error) ? { client, ...request, call } : undefined;
  }
}

const oneOf = <T>(all: readonly T[]): T => all[Math.floor(Math.random() * all.length)] as T;

/**
 * Returns a random request. Each value is written only once, so the result of a read identifies the
 * write that the read observed.
 */
function requestOf(value: string, seen: ReadonlyMap<string, string>): Request {
  const key = oneOf(KEYS);
  const kind = oneOf(["put", "get", "get", "cas"] as const);
  const expected = seen.get(key);
  if (kind === "get" || (kind === "cas" && expected === undefined)) return { kind: "get", key };
  return kind === "put" ? { kind, key, value } : { kind, key, value, expected };
}

/** A group of running etcd clients, with the operations that the clients have recorded so far. */
export interface Clients {
  readonly operations: readonly Operation[];
  readonly stop: () => Promise<void>;
}

/** Starts two clients per etcd member. Each client sends random requests to one member only. */
export function startClients(urls: readonly string[]): Clients {
  const operations: Operation[] = [];
  let working = true;
  const work = async (client: number, url: string) => {
    const seen = new Map<string, string>();
    for (let n = 1; working; n += 1) {
      const done = await operate(client, url, requestOf(`${client}-${n}`, seen));
      if (done) operations.push(done);
      if (done?.found) seen.set(done.key, done.found);
      await setTimeout(done?.return === undefined ? PAUSE_MS.unanswered : PAUSE_MS.usual);
    }
  };
  const members = Array.from({ length: CLIENTS_PER_MEMBER }, () => urls).flat();
  const ended = Promise.all(members.map((url, index) => work(index, url)));
  return {
    operations,
    stop: async () => {
      working = false;
      await ended;
    },
  };
}

/**
 * Reads every key from an etcd member's local copy, which may be stale, and records the results as
 * ordinary reads. Tests use these reads to prove that the linearizability checker detects stale
 * values.
 */
export async function readLocally(client: number, url: string): Promise<Operation[]> {
  const operations: Operation[] = [];
  for (const key of KEYS) {
    const call = now();
    const found = await read(url, key, true);
    operations.push({ client, kind: "get", key, call, found, return: now() });
  }
  return operations;
}

/** Returns true if the etcd member can serve a linearizable read, which requires a quorum. */
export const servesQuorumReads = async (url: string): Promise<boolean> =>
  read(url, KEYS[0] ?? "").then(
    () => true,
    () => false,
  );
