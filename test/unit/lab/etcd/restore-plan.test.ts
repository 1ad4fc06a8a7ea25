import assert from "node:assert/strict";
import type { StoredResource } from "../../../../components/internal/state/resource.ts";
import { compareKeys, type MemberInspection } from "../../../../lab/etcd/inspect.ts";
import type { EtcdKey } from "../../../../lab/etcd/keys.ts";
import { backupHasNetworks } from "../../../../lab/etcd/networks.ts";
import type { Backup } from "../../../../lab/etcd/readBackup.ts";
import {
  describeMemberState,
  isFromOtherCluster,
  restoreBlockers,
  restoreSteps,
  restoreWarnings,
} from "../../../../lab/etcd/restorePlan.ts";
import { RELEASES } from "../../../support/released/releases.ts";
import { readStored } from "../../../support/released/stored.ts";
import { ABOUT, backupOf, KEYS, MEMBERS, sorted, v2, v3 } from "./backups.ts";

type State = Partial<Omit<MemberInspection, "keys">> & { readonly keys?: EtcdKey[] };

const member = async (
  name: keyof typeof MEMBERS,
  { keys, ...state }: State = {},
): Promise<MemberInspection> => ({
  name,
  peer: MEMBERS[name],
  version: "3.4.30",
  token: ABOUT.token,
  servesV2: true,
  free: 1e9,
  written: undefined,
  withdrawn: undefined,
  restore: undefined,
  hasAuthentication: false,
  movesRevision: true,
  complaint: "",
  running: false,
  healthy: false,
  keys: keys && (await compareKeys(sorted(keys), sorted(KEYS))),
  ...state,
});
const pair = (first: State = {}, second = first) =>
  Promise.all([member("node1", first), member("node2", second)]);

describe("the safety checks before an etcd restore", () => {
  let backup: Backup;
  before(async () => {
    backup = { ...(await backupOf()), unpackedBytes: 1e8 };
  });
  const OTHER = { token: "etcd-cluster-x" };

  it("accept a backup of this cluster, or of an earlier one with another token or members", async () => {
    const clusters = [await pair(), await pair(OTHER), [await member("node1")]];
    assert.deepEqual(
      clusters.flatMap((members) => restoreBlockers(backup, members)),
      [],
    );
    assert.deepEqual(
      clusters.map((members) => isFromOtherCluster(backup, members)),
      [false, true, true],
    );
  });

  for (const [what, state, says] of [
    ["another minor version of etcd", { version: "3.5.21" }, /3\.4\.23.* node1 .*3\.5/],
    ["a running restore", { restore: "running" }, /restore/],
    ["too little disk space", { free: 1e8 }, /node1 .*100 MB .* 200 MB/],
    ["no v2 API for the backup's v2 keys", { servesV2: false }, /node1 .*enableV2/],
  ] as const)
    it(`refuse members with ${what}`, async () =>
      assert.match(restoreBlockers(backup, await pair(state)).join(), says));

  it("say if etcd cannot move the revision on, and if the authentication stays on", async () => {
    const steps = async (state: State, second = state) =>
      restoreSteps(await pair(state, second)).join();
    const ON = { hasAuthentication: true };
    assert.match(await steps({ movesRevision: false }), /3\.4\.30/);
    assert.doesNotMatch(await steps({}), /3\.4\.30|authentication/);
    assert.match(await steps({}, ON), /authentication/);
    assert.doesNotMatch(await steps({ healthy: true }, ON), /authentication/);
  });

  const RUNS = { running: true };
  const HEALTHY = { running: true, healthy: true };
  const network = v2("/docker/network/v1.0/network/b", 7);
  const token = v3("dockernet/token", 2, "x");
  const at = (hour: number) => new Date(`2026-11-24T${hour}:00:00Z`);
  const STOPPED_BY_RESTORE = { written: at(17), withdrawn: at(18) };
  const CASES: [what: string, states: [State, State?], risk?: RegExp][] = [
    ["lost data", [{}]],
    ["a new, empty cluster", [{ ...OTHER, ...HEALTHY, keys: [token] }]],
    ["a healthy cluster that lacks a key", [{ ...HEALTHY, keys: KEYS.slice(0, 1) }]],
    ["one member without a quorum", [{ ...RUNS, keys: [...KEYS, token] }, {}]],
    [
      "a newer network, which a healthy member passes on",
      [{ ...OTHER, ...HEALTHY, keys: [network] }],
    ],
    ["a newer network without a quorum", [{ ...RUNS, keys: [...KEYS, network] }], /network\/b/],
    ["a user's key in a new cluster", [{ ...OTHER, ...HEALTHY, keys: [v2("/own")] }], /\/own/],
    [
      "another value at the same revision",
      [{ ...OTHER, ...HEALTHY, keys: [v3("a", 2, "other")] }],
      /node1 holds 1 key .*"a"/,
    ],
    ["a healthy cluster with all keys", [{ ...HEALTHY, keys: KEYS }], /^the cluster is healthy/],
    ["a healthy member whose keys cannot be read", [HEALTHY], /node1/],
    ["a running member whose keys cannot be read", [RUNS], /node1/],
    ["a member with damaged data", [{ ...RUNS, written: at(17), complaint: "crc mismatch" }]],
    ["a stopped member with newer data", [{ written: at(17) }], /node1 .*T17/],
    ["a stopped member with older data", [{ written: at(16) }]],
    ["an unfinished restore", [{ ...HEALTHY, keys: KEYS, withdrawn: at(18) }, STOPPED_BY_RESTORE]],
    [
      "a write after an unfinished restore",
      [{ ...HEALTHY, keys: [...KEYS, v3("b")], withdrawn: at(18) }, STOPPED_BY_RESTORE],
      /^node1 .*"b"$/,
    ],
    [
      "a member that has run since an unfinished restore",
      [{ written: at(19), withdrawn: at(18) }],
      /T19/,
    ],
  ];
  for (const [what, states, risk] of CASES)
    it(`${risk ? "need" : "need no"} --overwrite for ${what}`, async () =>
      assert.match(restoreWarnings(backup, await pair(...states)).join("; "), risk ?? /^$/));

  it("describe the keys of a member, or else its data", async () => {
    assert.match(describeMemberState(await member("node1", { written: at(17) })), /^node1.*T17/);
    assert.match(
      describeMemberState(await member("node2", { ...RUNS, keys: KEYS })),
      / 1 key .*v2.* 1 .*v3/,
    );
  });
});

describe("the overlay network in an etcd backup", () => {
  const withNetwork = (id: unknown) => ({
    keys: () => sorted([v2(`/docker/network/v1.0/network/${id}`)]),
  });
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
    it(`is current only with the id in a state of ${commit}, also beside other steps`, async () => {
      const stored: StoredResource[] = JSON.parse(readStored(commit).state).deployment.resources;
      const network = stored.find(({ type }) => type === "dockernet:index:OverlayNetwork");
      for (const resources of [stored, [...stored, mtuScript, anchor]]) {
        assert.equal(
          await backupHasNetworks(withNetwork(network?.outputs?.networkId), resources),
          true,
        );
        assert.equal(await backupHasNetworks(withNetwork("0".repeat(64)), resources), false);
      }
    });
});
