import assert from "node:assert/strict";
import {
  describeStoreKey,
  etcdMembers,
  etcdSelf,
  etcdVersion,
  hasQuorum,
  storedNetwork,
  storeKeys,
} from "../../../../lab/hosts/etcd.ts";
import { openSession } from "../../../../lab/hosts/sessions.ts";

/** Returns a fake member on whose host curl returns `answers` by URL path and fails for other paths. */
const answering = (answers: Readonly<Record<string, unknown>>) => ({
  name: "a",
  session: openSession("node", (command) => {
    const path = command.at(-1)?.replace(/^http:\/\/[^/]+/, "") ?? "";
    return path in answers
      ? Promise.resolve(JSON.stringify(answers[path]))
      : Promise.reject(new Error("refused"));
  }),
});
const NETWORK = "/docker/network/v1.0/network/abc";

describe("querying the etcd member on a host", () => {
  const node = answering({
    "/version": { etcdserver: "3.4.23", etcdcluster: "3.4.0" },
    "/v2/members": {
      members: [
        { id: "2", name: "b", peerURLs: [], clientURLs: ["http://10.0.0.2:2379"] },
        { id: "1", name: "a", peerURLs: [], clientURLs: [] },
      ],
    },
    "/v2/stats/self": { name: "a", id: "1", state: "StateLeader" },
    [`/v2/keys${NETWORK}/`]: {
      action: "get",
      node: { key: NETWORK, value: '{"id":"abc","name":"demo"}' },
    },
    "/v2/keys/docker/network/v1.0/network/def/": { errorCode: 100, message: "Key not found" },
    "/v2/keys/docker?recursive=true": {
      node: {
        key: "/docker",
        dir: true,
        nodes: [
          { key: NETWORK, value: "{}" },
          {
            key: "/docker/nodes",
            dir: true,
            nodes: [{ key: "/docker/nodes/10.0.0.1:2375", value: "" }],
          },
          { key: "/docker/network/v1.0/gone", dir: true },
        ],
      },
    },
  });

  it("returns the version, role, member list and stored networks", async () => {
    assert.equal(await etcdVersion(node), "3.4.23");
    assert.deepEqual(await etcdSelf(node), { name: "a", role: "leader" });
    assert.deepEqual(
      (await etcdMembers(node))?.map(({ name }) => name),
      ["a", "b"],
    );
    assert.deepEqual(await storedNetwork(node, "abc"), { id: "abc", name: "demo" });
    assert.equal(await storedNetwork(node, "def"), undefined);
  });

  it("lists and explains the keys, and omits empty directories", async () => {
    assert.deepEqual(
      (await storeKeys(node)).map(({ key }) => key),
      [NETWORK, "/docker/nodes/10.0.0.1:2375"],
    );
    assert.match(describeStoreKey(NETWORK), /^a network/);
    assert.equal(describeStoreKey("/mine"), "not the engine's");
  });

  it("returns no data, and no verdict on the quorum, if the host does not respond", async () => {
    const silent = answering({});
    assert.deepEqual(
      [
        await etcdVersion(silent),
        await hasQuorum(silent),
        await etcdSelf(silent),
        await etcdMembers(silent),
      ],
      [undefined, undefined, undefined, undefined],
    );
    await assert.rejects(storeKeys(silent));
    await assert.rejects(storedNetwork(silent, "abc"));
  });
});
