import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { gunzipSync, gzipSync } from "node:zlib";
import { readFacts } from "../../../../components/internal/shell/facts.ts";
import type { StoredResource } from "../../../../components/internal/state/resource.ts";
import { copyProblem, digestOf, type EtcdKey, readKeys } from "../../../../lab/hosts/etcd/keys.ts";
import { etcdStorageProblems, parseEtcdStorage } from "../../../../lab/hosts/etcd/room.ts";
import { etcdScriptText } from "../../../../lab/hosts/etcd/script.ts";
import { openSession } from "../../../../lab/hosts/sessions.ts";
import {
  packArchive,
  unpackArchive,
  unpackedLength,
} from "../../../../lab/operate/backup/archive.ts";
import {
  backupName,
  packBackup,
  pruneBackups,
  readBackup,
  unpackBackup,
  unpackedBytes,
  writeBackup,
} from "../../../../lab/operate/backup/backupFile.ts";
import { restore } from "../../../../lab/operate/backup/restore.ts";
import {
  backupHasNetworks,
  describeMemberState,
  isFromOtherCluster,
  type MemberInspection,
  restoreBlockers,
  restoreSteps,
  restoreWarnings,
} from "../../../../lab/operate/backup/restorePlan.ts";
import { runOrUndefined } from "../../../../toolchain/run.ts";
import { RELEASES } from "../../../support/released/releases.ts";
import { readStored } from "../../../support/released/stored.ts";
import { scratchFolder } from "../../../support/workshop.ts";

const key = (name: string, index: number, value = "v", api: EtcdKey["api"] = "v2"): EtcdKey => ({
  api,
  key: name,
  index,
  value,
});
const KEYS = [key("/docker/network/v1.0/network/a", 4), key("YQ==", 2, "b", "v3")];
const MEMBERS = { "docker-node1": "http://10.0.0.1:2380", "docker-node2": "http://10.0.0.2:2380" };
const TIME = "2026-11-24T16:21:27.123Z";
const taken = () => ({
  environment: "practice",
  time: TIME,
  etcd: "3.4.23",
  token: "etcd-cluster-0123456789ab",
  source: "docker-node1",
  members: MEMBERS,
  keys: KEYS,
  data: gzipSync("the data of a member"),
  snapshot: gzipSync("a snapshot"),
});

describe("the tar archive of an etcd backup", () => {
  it("unpacks to the same files, and can be listed by tar", async () => {
    const files = [
      { name: "one", content: Buffer.from("1") },
      { name: "none", content: Buffer.alloc(0) },
      { name: "block", content: Buffer.alloc(512, "x") },
    ];
    const archive = packArchive(files, new Date(TIME));
    assert.deepEqual(unpackArchive(archive), files);
    const folder = scratchFolder();
    writeFileSync(join(folder, "a.tar"), archive);
    assert.equal(await runOrUndefined("tar", ["-tf", join(folder, "a.tar")]), "one\nnone\nblock");
  });
});

describe("the compressed member data in an etcd backup", () => {
  const tar = (length: number, count: number) => {
    const file = packArchive(
      [{ name: "data/member/snap/db", content: Buffer.alloc(length) }],
      new Date(TIME),
    );
    return gzipSync(Buffer.concat(Array(count).fill(file.subarray(0, -1024))));
  };
  it("is measured, and refused if its bytes or a tar header exceed the size limit", async () => {
    const small = tar(1000, 3);
    assert.equal(await unpackedBytes({ data: small }), 3 * 1536);
    assert.equal(await unpackedLength(small, 3 * 1536), 3 * 1536);
    assert.equal(await unpackedLength(small, 3 * 1536 - 1), undefined);
    const head = gunzipSync(tar(0, 1));
    // The size field of the tar header now claims 8 GiB - 1 bytes, but no content follows.
    head.write("37777777777", 124);
    await assert.rejects(unpackedBytes({ data: gzipSync(head) }), /3 GiB/);
  });
  it("is refused if it is not gzip data or is truncated", async () => {
    for (const data of [Buffer.from("x"), tar(1000, 3).subarray(0, -9)]) {
      await assert.rejects(unpackedBytes({ data }), /damaged/);
    }
  });
});

describe("an etcd backup file", () => {
  const good = packBackup(taken());
  const refused = (content: Buffer, why: RegExp) =>
    assert.throws(() => unpackBackup(content, "the.tar"), why);

  it("contains the keys, the member data and a manifest with checksums", () => {
    const { manifest, keys, data } = unpackBackup(good, "the.tar");
    assert.deepEqual(
      [manifest.etcd, manifest.members, manifest.keys],
      ["3.4.23", MEMBERS, digestOf(KEYS)],
    );
    assert.deepEqual([keys, data.equals(taken().data)], [KEYS, true]);
  });
  it("is refused if it is empty, not a tar archive, or truncated", () => {
    refused(Buffer.alloc(0), /the\.tar .* empty/);
    refused(Buffer.from("x".repeat(2000)), /tar archive/);
    for (const part of [1, 511, 512, 1000, good.length - 1024])
      refused(good.subarray(0, part), /not a usable backup/);
  });
  it("is either refused or still yields the same data after one bit is flipped", () => {
    for (let at = 0; at < good.length - 1024; at += 97) {
      const changed = Buffer.from(good);
      changed[at] = (changed[at] ?? 0) ^ 1;
      let same = false;
      try {
        const { manifest, keys, data } = unpackBackup(changed, "the.tar");
        // A flipped bit may go unnoticed in the archive's padding, owners and times, which do not
        // matter, or in the manifest's text, which a restore compares with the cluster.
        same = isDeepStrictEqual(keys, KEYS) && data.equals(taken().data) && manifest.format === 1;
      } catch {
        same = true;
      }
      assert.ok(same, `byte ${at}`);
    }
  });
  it("is written with mode 600 and never overwritten, and unusable paths are refused", () => {
    const folder = scratchFolder();
    const file = join(folder, "deep", "etcd.tar");
    writeBackup(file, good);
    assert.equal(statSync(file).mode & 0o777, 0o600);
    assert.deepEqual(readdirSync(join(folder, "deep")), ["etcd.tar"]);
    assert.throws(
      () => writeBackup(file, Buffer.from("other")),
      /exists already; choose another file/,
    );
    assert.ok(readFileSync(file).equals(good));
    assert.equal(readBackup(file).manifest.environment, "practice");
    assert.throws(() => readBackup(join(folder, "none")), /could not be read: ENOENT/);
    assert.throws(() => readBackup(folder), /is not a file/);
    truncateSync(file, 2 ** 30);
    assert.throws(() => readBackup(file), /0\.5 GiB/);
  });
  it("is pruned unless it is among the newest, while unrelated files are kept", () => {
    const folder = scratchFolder();
    const names = [1, 2, 3].map((day) => backupName(new Date(`2026-11-0${day}T01:02:03.456Z`)));
    for (const name of [...names, "mine.tar"]) writeFileSync(join(folder, name), "");
    assert.deepEqual(names[0], "etcd-2026-11-01T01-02-03Z.tar");
    assert.deepEqual(pruneBackups(folder, 2), [join(folder, names[0] ?? "")]);
    assert.deepEqual(readdirSync(folder).sort(), [names[1], names[2], "mine.tar"]);
  });
});

describe("the keys of an etcd cluster", () => {
  it("are read from the v2 and v3 APIs, without keys that have a TTL or a lease", () => {
    const v2 = {
      node: {
        dir: true,
        nodes: [
          { key: "/a", value: "1", modifiedIndex: 3 },
          {
            key: "/gone",
            value: "2",
            modifiedIndex: 4,
            expiration: "2026-11-24T16:21:27Z",
            ttl: -5,
          },
          { key: "/d", dir: true, nodes: [{ key: "/d/e", value: "", modifiedIndex: 5 }] },
        ],
      },
    };
    const v3 = {
      kvs: [
        { key: "YQ==", mod_revision: 2, value: "Yg==" },
        { key: "bA==", mod_revision: 3, lease: 7 },
      ],
    };
    // JavaScript rounds these two integers to the same floating-point number.
    const long = "7587867094399482884";
    const longer = "7587867094399482885";
    const exact = readKeys(
      '{"node": {}}',
      `{"kvs":[{"key":"YQ==","mod_revision":${long},"value":"\\":${longer}"}]}`,
    );
    assert.equal(exact?.find(({ api }) => api === "v3")?.index, long);
    assert.deepEqual(
      readKeys(
        '{"node": {"dir": true}}',
        `{"kvs": [{"key": "bA==", "mod_revision": 3, "lease": ${long}}]}`,
      ),
      [],
    );
    const keys = readKeys(JSON.stringify(v2), JSON.stringify(v3));
    assert.deepEqual(
      keys?.map((each) => `${each.api} ${each.key} ${each.index}`),
      ["v2 /a 3", "v2 /d/e 5", "v3 YQ== 2"],
    );
    const [a, , b] = keys ?? [];
    const hashed = JSON.stringify({ kvs: [{ key: "YQ==", mod_revision: 2, sha256: b?.value }] });
    const shortened = JSON.stringify({ node: { key: "/a", sha256: a?.value, modifiedIndex: 3 } });
    assert.deepEqual(
      readKeys(shortened, hashed),
      [a, b],
      "a host sends hashes in the place of values",
    );
    assert.equal(readKeys(JSON.stringify(v2), undefined), undefined);
    assert.equal(readKeys("{}", JSON.stringify(v3)), undefined);
  });
  it("are the same from protobuf as from JSON, and undefined for a truncated response", () => {
    const client = new URL("../../../../lab/hosts/etcd/client.sh", import.meta.url);
    const read = (input: Buffer, call = "digested_range") => {
      const { stdout } = spawnSync("sh", ["-c", etcdScriptText(client, call, { NAME: "a" })], {
        input,
      });
      return readKeys('{"node":{"dir":true}}', String(stdout));
    };
    // This protobuf range response has five fields: a header, the key a=b at revision 300, the key
    // e without a value, the key l with a lease, and the number of keys.
    const answer = Buffer.from(
      "0a021802 12090a016118ac022a0162 12050a01651803 12070a016c18043007 2003".replaceAll(" ", ""),
      "hex",
    );
    const kvs = [
      { key: "YQ==", mod_revision: 300, value: "Yg==" },
      { key: "ZQ==", mod_revision: 3 },
    ];
    assert.deepEqual(
      read(answer),
      readKeys('{"node":{"dir":true}}', JSON.stringify({ kvs })) ?? assert.fail(),
    );
    for (const length of [0, 14, 15, -2, -1])
      assert.equal(read(answer.subarray(0, length)), undefined);
    const headerThen = (code: number) => {
      const call = `ctl() { cat; return ${code}; }; keys_v3 own url | cut -d ' ' -f 2-`;
      return read(answer.subarray(0, 4), call);
    };
    assert.deepEqual([headerThen(0), headerThen(1)], [[], undefined]);
  }).timeout(30_000);
  it("must all be in a copy unless they changed during the backup, with no extra keys", () => {
    assert.equal(copyProblem(KEYS, KEYS, KEYS), undefined);
    const changed = [key("/docker/network/v1.0/network/a", 9, "new"), ...KEYS.slice(1)];
    assert.equal(copyProblem(KEYS, KEYS, changed), undefined);
    assert.equal(copyProblem(changed, KEYS, changed), undefined);
    assert.match(
      copyProblem(KEYS.slice(1), KEYS, KEYS) ?? "",
      /it lacks the key \/docker\/network/,
    );
    assert.match(copyProblem([...KEYS, key("/x", 1)], KEYS, KEYS) ?? "", /has the key \/x\b/);
    assert.match(
      copyProblem([key("/docker/network/v1.0/network/a", 3)], KEYS, KEYS) ?? "",
      /a different value for it/,
    );
    assert.match(copyProblem(KEYS.slice(0, 1), KEYS, KEYS) ?? "", /it lacks the key "a"/);
  });
});

describe("the safety checks before an etcd restore", () => {
  const backup = unpackBackup(packBackup(taken()), "the.tar");
  const member = (
    name: "docker-node1" | "docker-node2",
    more: Partial<MemberInspection> = {},
  ): MemberInspection => ({
    name,
    peer: MEMBERS[name],
    version: "3.4.30",
    token: "etcd-cluster-0123456789ab",
    free: 1e9,
    written: undefined,
    complaint: "",
    running: false,
    healthy: false,
    keys: undefined,
    ...more,
  });
  const both = (more: Partial<MemberInspection> = {}) => [
    member("docker-node1", more),
    member("docker-node2", more),
  ];
  const why = (environment: string, members: readonly MemberInspection[]) =>
    restoreBlockers(environment, backup, members, 1e8).join("; ");
  const other = { token: "etcd-cluster-x" };

  it("accept a backup of this cluster, or of an earlier one with another token or members", () => {
    for (const members of [both(), both(other), [member("docker-node1")]])
      assert.equal(why("practice", members), "");
    assert.deepEqual(
      [both(), both(other), [member("docker-node1")]].map((members) =>
        isFromOtherCluster(backup, members),
      ),
      [false, true, true],
    );
  });
  for (const [what, environment, members, says] of [
    ["the backup is from another environment", "other", both(), /environment practice/],
    [
      "the members run another minor version of etcd",
      "practice",
      both({ version: "3.5.21" }),
      /taken from etcd 3\.4\.23, and docker-node1 has etcd 3\.5/,
    ],
    [
      "a member lacks disk space",
      "practice",
      both({ free: 1e8 }),
      /docker-node1 .*100 MB .* 200 MB/,
    ],
  ] as const) {
    it(`refuse the restore if ${what}`, () => assert.match(why(environment, members), says));
  }

  const risks = (...members: MemberInspection[]) => restoreWarnings(backup, members).join("; ");
  it("do not warn if the cluster's data is lost, or the cluster is new and empty", () => {
    assert.equal(risks(...both()), "");
    assert.equal(risks(...both({ running: true, healthy: true, keys: [] })), "");
    assert.equal(
      risks(member("docker-node1", { running: true, keys: KEYS }), member("docker-node2")),
      "",
    );
  });
  it("warn about a newer cluster's user keys, but not Docker's keys if it is healthy", () => {
    const network = key("/docker/network/v1.0/network/b", 7);
    const token = key(Buffer.from("dockernet/token").toString("base64"), 2, "x", "v3");
    const living = { ...other, running: true, healthy: true };
    assert.equal(why("practice", both(living)), "");
    assert.equal(risks(...both({ ...living, keys: [network, token] })), "");
    assert.match(risks(...both({ ...living, keys: [network, key("/own", 8)] })), /\/own/);
    assert.match(risks(...both({ running: true, keys: [...KEYS, network] })), /docker\/network/);
  });
  it("warn if a running member's keys cannot be read, unless its data is corrupt", () => {
    assert.notEqual(risks(...both({ running: true, healthy: true })), "");
    assert.notEqual(risks(...both({ running: true })), "");
    assert.equal(risks(...both({ running: true, complaint: "crc mismatch" })), "");
  });
  it("warn about a healthy cluster, newer keys, or newer data on a stopped member", () => {
    assert.match(
      risks(...both({ running: true, healthy: true, keys: KEYS })),
      /^the cluster is healthy/,
    );
    const newer = [...KEYS, key("/new", 9)];
    assert.match(
      risks(...both({ running: true, keys: newer })),
      /docker-node1 holds 1 key that the backup lacks .* \/new/,
    );
    const late = { written: new Date("2026-11-24T17:00:00Z") };
    assert.match(risks(...both(late)), /docker-node1 .*written after/);
    assert.equal(risks(...both({ ...late, complaint: "crc mismatch" })), "");
    assert.equal(risks(...both({ written: new Date("2026-11-24T16:00:00Z") })), "");
  });
  it("describe the state of each member and list the four restore steps", () => {
    assert.equal(describeMemberState(member("docker-node1")), "docker-node1: not running, no data");
    assert.match(
      describeMemberState(member("docker-node2", { running: true, keys: KEYS })),
      /without a quorum.* 1 key .*v2/,
    );
    assert.equal(restoreSteps(both()).length, 4);
  });
});

describe("the overlay network in an etcd backup", () => {
  const backupOf = (networkId: unknown) => {
    const keys = [key(`/docker/network/v1.0/network/${networkId}`, 4)];
    return unpackBackup(packBackup({ ...taken(), keys }), "the.tar");
  };
  // The stored states have neither this script, nor the anchors of an overlay on virtual machines.
  const mtuScript = {
    urn: "urn:pulumi:mine::dockernet::dockernet:index:OverlayNetwork$command:remote:Command::demo-mtu-1@h2",
    type: "command:remote:Command",
    outputs: { stdout: "<dockernet:1>\n1500\n</dockernet:1>" },
  };

  const anchor = {
    urn: "urn:pulumi:mine::dockernet::dockernet:index:OverlayNetwork$command:local:Command::demo-made",
    type: "command:local:Command",
    outputs: {},
  };

  for (const { commit } of RELEASES)
    it(`is current only with the id in a state of ${commit}, also beside other steps`, () => {
      const stored: StoredResource[] = JSON.parse(readStored(commit).state).deployment.resources;
      const network = stored.find(({ type }) => type === "dockernet:index:OverlayNetwork");
      for (const resources of [stored, [...stored, mtuScript, anchor]]) {
        assert.equal(backupHasNetworks(backupOf(network?.outputs?.networkId), resources), true);
        assert.equal(backupHasNetworks(backupOf("0".repeat(64)), resources), false);
      }
    });
});

describe("the disk space, quota and integrity checks of an etcd member", () => {
  const room = (...lines: string[]) =>
    etcdStorageProblems(parseEtcdStorage(readFacts(["folder /data", ...lines].join("\n"))));

  for (const [facts, id, value = ""] of [
    [["data whole"]],
    [["unknown node2 does not answer"]],
    [["problem etcd-free 1 MB free", "fix free disk space"], "etcd-free", "1 MB"],
    [["warning etcd-compact 16 MB"], "etcd-compact", "16 MB"],
    [["data gone"], "etcd-replace", "mounted"],
    [["data foreign 0 /data/data/member/wal"], "etcd-data", "root"],
    [["data unmounted /var/lib"], "etcd-data", "/var/lib"],
    [["data unreadable"], "etcd-data"],
    [["data read-only"], "etcd-data"],
    [["data incomplete"], "etcd-data"],
  ] as const) {
    it(`report ${id ?? "no problem"} for the facts [${facts.join(", ")}]`, () =>
      assert.deepEqual(
        room(...facts).map((each) => [each.id, each.what.includes(value)]),
        id ? [[id, true]] : [],
      ));
  }
});

describe("an etcd restore whose connection to a host breaks", () => {
  /**
   * Restores two fake hosts, of which the first fails on the script verbs in `failing`. Returns the
   * verbs that the hosts received and the error message.
   */
  async function restored(...failing: string[]) {
    const verbs: string[] = [];
    const targets = ["one", "two"].map((name) => {
      const session = openSession(name, async (_command, _ms, _signal, input = "") => {
        const verb = input.split("\n").at(-2) ?? "";
        verbs.push(`${verb} ${name}`);
        if (name === "one" && failing.includes(verb)) throw new Error("broken pipe");
        return "";
      });
      return { name, peer: "", session };
    });
    const said = await restore(
      targets,
      { keys: [], data: Buffer.from("x") },
      "backup",
      () => {},
    ).catch(String);
    return { verbs, said: String(said) };
  }

  it("rolls back the host that failed, and leaves the remaining host untouched", async () => {
    assert.deepEqual((await restored("halt")).verbs, ["part one", "halt one", "put_back one"]);
  });

  it("reports the folder with the old data only if the rollback fails too", async () => {
    assert.doesNotMatch((await restored("halt")).said, /data\.before-/);
    assert.match((await restored("halt", "put_back")).said, / one .*data\.before-\d{4}/);
  });
});
