import { Buffer } from "node:buffer";
import {
  Agent,
  type ClientRequest,
  type IncomingMessage,
  request as plainRequest,
  type RequestOptions,
} from "node:http";
import { Agent as TlsAgent, request as tlsRequest } from "node:https";
import { performance } from "node:perf_hooks";
import { setTimeout } from "node:timers/promises";
import * as z from "zod";
import { parseJsonOrUndefined } from "../../../lab/hosts/readJson.ts";

/** A client of an etcd cluster: an HTTP connection pool, and the etcd API version to use. */
export interface EtcdClient {
  readonly agent: Agent;
  readonly api: "v2" | "v3";
}

/** Returns an etcd client that authenticates with the cluster's TLS client certificate. */
export const tlsClient = (
  credentials: { ca: string; cert: string; key: string },
  api: "v2" | "v3",
): EtcdClient => ({
  agent: new TlsAgent(credentials),
  api,
});

/** Returns a client for an etcd cluster that does not use TLS. */
export const plainClient = (api: "v2" | "v3"): EtcdClient => ({ agent: new Agent(), api });

const Members = z.object({
  members: z.array(
    z.object({ name: z.string().default("unstarted"), isLearner: z.boolean().default(false) }),
  ),
});
const Versions = z.object({ etcdserver: z.string(), etcdcluster: z.string() });
const V2 = z.object({ node: z.object({ nodes: z.array(z.object({ value: z.string() })) }) });
const V3 = z.object({ kvs: z.array(z.object({ value: z.string() })).default([]) });

/**
 * Returns the sorted member names that the etcd member at `url` knows. The name of a learner (a
 * member without a vote) ends in `?`.
 */
export async function memberNames(client: EtcdClient, url: string): Promise<string[]> {
  const { members } = await ask(client, "POST", `${url}/v3/cluster/member/list`, "{}", Members);
  return members.map(({ name, isLearner }) => (isLearner ? `${name}?` : name)).sort();
}

/** Returns the etcd member's version and the cluster's version, separated by a space. */
export async function versionsOf(client: EtcdClient, url: string): Promise<string> {
  const { etcdserver, etcdcluster } = await ask(client, "GET", `${url}/version`, "", Versions);
  return `${etcdserver} ${etcdcluster}`;
}

const base64 = (text: string): string => Buffer.from(text).toString("base64");

/** Reads the numbers that {@link startWriter} has stored in etcd. The read requires a quorum. */
export async function readWrittenNumbers(client: EtcdClient, url: string): Promise<Set<number>> {
  if (client.api === "v2") {
    const { node } = await ask(client, "GET", `${url}/v2/keys/written?quorum=true`, "", V2);
    return new Set(node.nodes.map(({ value }) => Number(value)));
  }
  const range = JSON.stringify({ key: base64("written/"), range_end: base64("written0") });
  const { kvs } = await ask(client, "POST", `${url}/v3/kv/range`, range, V3);
  return new Set(kvs.map(({ value }) => Number(Buffer.from(value, "base64").toString())));
}

function write(client: EtcdClient, url: string, number: number): Promise<Answer> {
  if (client.api === "v2")
    return send(client, "PUT", `${url}/v2/keys/written/${number}`, `value=${number}`);
  const pair = { key: base64(`written/${number}`), value: base64(String(number)) };
  return send(client, "POST", `${url}/v3/kv/put`, JSON.stringify(pair));
}

interface Answer {
  readonly ok: boolean;
  readonly text: string;
}

async function ask<T extends z.ZodType>(
  client: EtcdClient,
  method: string,
  url: string,
  body: string,
  as: T,
) {
  const { text } = await send(client, method, url, body);
  const answer = as.safeParse(parseJsonOrUndefined(text));
  if (!answer.success) throw new Error(`${url} answered ${text}`);
  return answer.data;
}

type Request = (
  url: string,
  options: RequestOptions,
  take: (answer: IncomingMessage) => void,
) => ClientRequest;

/** Sends an HTTP request to an etcd member, with a timeout of one second. */
function send({ agent }: EtcdClient, method: string, url: string, body = ""): Promise<Answer> {
  const headers = { "content-type": "application/x-www-form-urlencoded" };
  const request: Request = url.startsWith("https:") ? tlsRequest : plainRequest;
  return new Promise((resolve, reject) => {
    request(url, { agent, method, headers, signal: AbortSignal.timeout(1000) }, (answer) => {
      let text = "";
      answer.setEncoding("utf8");
      answer.on("data", (part: string) => {
        text += part;
      });
      answer.on("end", () => resolve({ ok: (answer.statusCode ?? 500) < 300, text }));
      answer.on("error", reject);
    })
      .on("error", reject)
      .end(body);
  });
}

export interface Writer {
  /**
   * Stops the writer. Returns the numbers whose writes the etcd cluster acknowledged, and the
   * longest gap between two acknowledgements.
   */
  readonly stop: () => Promise<{
    readonly acknowledged: readonly number[];
    readonly longestMs: number;
  }>;
  /** Begins no write until `action` has ended. */
  readonly whilePaused: (action: () => Promise<void>) => Promise<void>;
}

/**
 * Starts writing increasing numbers to etcd until stopped. Like a real client that knows all
 * members, the writer switches to the next member whenever a write fails.
 */
export function startWriter(client: EtcdClient, urls: readonly string[]): Writer {
  const acknowledged: number[] = [];
  let writing = true;
  let pause: Promise<unknown> | undefined;
  let longestMs = 0;
  let last = performance.now();
  const done = (async () => {
    for (let n = 1, at = 0; writing; n += 1) {
      const { ok } = await write(client, urls[at % urls.length] ?? "", n).catch(() => ({
        ok: false,
      }));
      if (ok) {
        acknowledged.push(n);
        longestMs = Math.max(longestMs, Math.round(performance.now() - last));
        last = performance.now();
      } else at += 1;
      await setTimeout(20);
      await pause;
    }
  })();
  return {
    whilePaused: (action) => {
      const acting = action();
      pause = Promise.allSettled([acting]);
      return acting;
    },
    stop: async () => {
      writing = false;
      await done;
      return { acknowledged, longestMs };
    },
  };
}
