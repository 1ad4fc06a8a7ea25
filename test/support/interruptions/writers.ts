import assert from "node:assert/strict";
import { once } from "node:events";
import { request } from "node:https";
import { connect } from "node:net";
import { setTimeout } from "node:timers/promises";
import { eventually } from "../assertions.ts";
import { assertSameData } from "../etcd/sameData.ts";
import { etcdctl } from "../hosts/freshPair.ts";
import type { VmProject } from "../vms/project.ts";

const ANSWER_MS = 2000;

/** A database that the hosts of a story serve. */
export interface Store {
  /** Resolves once the store has acknowledged the key. */
  write(key: string): Promise<void>;
  /** Returns the keys with a prefix, once for each copy of the data. */
  read(prefix: string): Promise<string[][]>;
}

/** Starts a client that writes new keys until `stop` is called. */
export function keepWriting(store: Store) {
  const prefix = `written/${Date.now()}/`;
  const acknowledged: string[] = [];
  let isStopped = false;
  const writing = (async () => {
    for (let number = 0; !isStopped; number += 1) {
      const key = `${prefix}${number}`;
      const isWritten = await store.write(key).then(
        () => acknowledged.push(key),
        () => false,
      );
      await setTimeout(isWritten ? 200 : 1000);
    }
  })();
  const stop = async (): Promise<void> => {
    isStopped = true;
    await writing;
  };
  return {
    stop,
    /** Also asserts that the store takes a further write. */
    async assertNoneLost(): Promise<void> {
      const count = acknowledged.length;
      await eventually(() => assert.ok(acknowledged.length > count, "no write succeeds"), 30_000);
      await stop();
      for (const keys of await store.read(prefix)) {
        const lost = acknowledged.filter((key) => !keys.includes(key));
        assert.deepEqual(lost, []);
      }
    },
  };
}

/** Writes through e1, which every story keeps. A read also compares all data of the members. */
export function etcdStore(project: VmProject): Store {
  const FILES =
    "cd /etc/dockernet-etcd-e1/now; cat ca.pem; echo =; cat cert.pem; echo =; cat key.pem";
  let credentials: string[] | undefined;
  const put = async (name: string): Promise<void> => {
    credentials ??= (await project.on("e1", FILES)).split(/^=$/m);
    const [ca, cert, key] = credentials;
    const signal = AbortSignal.timeout(ANSWER_MS);
    const url = `https://${project.addressOf("e1")}:2379/v3/kv/put`;
    const sent = request(url, { method: "POST", ca, cert, key, signal });
    sent.end(JSON.stringify({ key: btoa(name), value: btoa("yes") }));
    const [response] = await once(sent, "response");
    response.on("error", () => undefined).resume();
    assert.equal(response.statusCode, 200);
  };
  return {
    write: (key) =>
      put(key).catch((error) => {
        credentials = undefined;
        throw error;
      }),
    async read(prefix) {
      const { members } = project.plan();
      await assertSameData(members, project.on);
      const keysOn = (vm: string) =>
        project.on(vm, etcdctl(vm, `get --keys-only --prefix ${prefix}`));
      return Promise.all(members.map(async (vm) => (await keysOn(vm)).split("\n")));
    },
  };
}

/** Writes to the published port of the database on s2, and reads through the overlay. */
export function redisStore(project: VmProject): Store {
  return {
    async write(key) {
      const socket = connect(6379, project.addressOf("s2"));
      try {
        socket.write(`SET ${key} yes\r\n`);
        const [answer] = await once(socket, "data", { signal: AbortSignal.timeout(ANSWER_MS) });
        assert.equal(String(answer), "+OK\r\n");
      } finally {
        socket.destroy();
      }
    },
    async read(prefix) {
      const keys = await project.on(
        "s1",
        `docker exec shop-web-1 redis-cli -h db keys '${prefix}*'`,
      );
      return [keys.split("\n")];
    },
  };
}
