import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { hostPortsOf } from "../../../../components/host/path/hostPorts.ts";
import { etcdScriptText } from "../../../../lab/hosts/etcd/script.ts";
import { ASK_SCRIPT, portOf } from "../../../../lab/hosts/etcd.ts";
import { judgeQuorum, type MemberState } from "../../../../lab/operate/doctor/quorum.ts";
import { writeFiles } from "../../../support/compose/projects.ts";
import { fakePrograms } from "../../fakes.ts";

const OURS = "ours";
const NEIGHBOR = "zz-neighbor";
const OUR_URL = "http://127.0.0.1:2479";

const HEALTHY = `case "$*" in *"${OUR_URL}"*health) echo "${OUR_URL} is healthy" ;; *) exit 1 ;; esac`;
const withLeader = (id: number) =>
  `case "$*" in *"${OUR_URL}"*status*) echo '"Leader" : ${id}' ;; *) exit 1 ;; esac`;

describe("an etcd member on a host that also runs a member of another cluster", () => {
  const processes = new Map<string, ChildProcess>();
  before(async () => {
    for (const name of [OURS, NEIGHBOR]) {
      // The shell waits for input, and has the command line of an etcd member.
      const words = ["-c", "read -r _", "etcd", "--name", name, "--initial-advertise-peer-urls"];
      const child = spawn("sh", words);
      processes.set(name, child);
      await once(child, "spawn");
    }
  });
  after(() => {
    for (const child of processes.values()) child.kill();
  });
  const pidsOf = (...names: string[]) =>
    `echo ${names.map((name) => processes.get(name)?.pid).join(" ")}`;

  /** Runs a function of ask.sh for our member, which has data and the client port 2479. */
  function ask(call: string, programs: Record<string, string>, files: Record<string, string> = {}) {
    const { folder, program, sh } = fakePrograms();
    const defaults = {
      pidof: pidsOf(NEIGHBOR, OURS),
      systemctl: "echo active",
      curl: "echo 0.1",
      etcdctl: "exit 1",
    };
    for (const [name, text] of Object.entries({ ...defaults, ...programs })) program(name, text);
    writeFiles(folder, {
      [`dockernet-etcd-${OURS}/program`]: folder,
      [`dockernet-etcd-${OURS}/arguments`]:
        "--listen-peer-urls http://192.0.2.1:2480 --advertise-client-urls http://192.0.2.1:2479",
      ...files,
    });
    const code = `print_data_condition() { echo whole; }\n${call}`;
    const script = etcdScriptText(ASK_SCRIPT, code, { NAME: OURS });
    return sh(script.replaceAll("/var/lib/", `${folder}/`)).stdout.trim();
  }

  const CASES: [what: string, standing: string, programs: () => Record<string, string>][] = [
    ["passes the health check at its own port", "quorum", () => ({ etcdctl: HEALTHY })],
    ["reports no leader", "data", () => ({ etcdctl: withLeader(0) })],
    ["is stopped", "data", () => ({ pidof: pidsOf(NEIGHBOR), etcdctl: HEALTHY })],
    ["has a unit that is still starting", "data", () => ({ systemctl: "echo activating" })],
    [
      "answers its peers and lets clients wait",
      "data",
      () => ({ curl: 'case "$*" in *:2480/*) ;; *) exit 28 ;; esac' }),
    ],
    ["has a leader and fails the health check", "unknown", () => ({ etcdctl: withLeader(7) })],
    ["answers nobody in time", "unknown", () => ({ curl: "exit 28" })],
    ["cannot be asked with etcdctl", "unknown", () => ({ etcdctl: "exit 127" })],
    ["cannot be found because pidof fails", "unknown", () => ({ pidof: "exit 127" })],
  ];
  for (const [what, standing, programs] of CASES) {
    it(`has the standing ${standing} if it ${what}`, () =>
      assert.equal(ask("standing", programs()), `standing ${standing}`));
  }

  it("has only its own command line, and none if only the neighbor runs", () => {
    const words = ask("arguments", {}).split("\n");
    assert.deepEqual([words.includes(OURS), words.includes(NEIGHBOR)], [true, false]);
    assert.equal(ask("arguments", { pidof: pidsOf(NEIGHBOR) }), "");
  });

  it("is not looked for at etcd's default port if it was never started", () => {
    const files = { [`dockernet-etcd-${OURS}/arguments`]: "" };
    assert.doesNotMatch(ask("ask_member 1 /version", { curl: 'echo "$@"' }, files), /2379/);
  });

  it("has its own certificate, and the engine's only if both have the same owner", () => {
    const usersWith = (engineOwner: string) => {
      const files: Record<string, string> = {
        [`dockernet-etcd-${OURS}/owner`]: "dockernet/prod",
        "dockernet-cluster-store/owner": engineOwner,
      };
      const folders = [
        `dockernet-etcd-${OURS}/tls`,
        `dockernet-etcd-${NEIGHBOR}/tls`,
        "dockernet-cluster-store/certificates/now",
      ];
      for (const folder of folders) {
        files[`${folder}/cert.pem`] = "certificate";
        files[`${folder}/ca.pem`] = "ca";
      }
      const lines = ask("certificates", {}, files).split("\n");
      return lines.map((line) => line.split(" ")[1]);
    };
    assert.deepEqual(usersWith("dockernet/prod"), ["etcd", "engine"]);
    assert.deepEqual(usersWith("dockernet/staging"), ["etcd"]);
  });
});

describe("the ports that a lab needs between its hosts", () => {
  it("are the etcd cluster's own ports, read from URLs", () => {
    const etcd = {
      clientPort: portOf("https://10.0.0.1:443"),
      peerPort: portOf("http://10.0.0.1:2480"),
    };
    assert.deepEqual(Object.keys(hostPortsOf("etcd", etcd)), ["tcp/443", "tcp/2480"]);
  });
});

describe("the doctor's verdict on etcd's quorum", () => {
  const idWith = (other: MemberState) =>
    judgeQuorum("prod", new Map<string, MemberState>().set("node1", "data").set("node2", other))
      ?.id;

  it("is a problem if no member has a quorum, and none if a member cannot be read", () => {
    assert.equal(idWith("damaged"), "etcd-quorum");
    assert.equal(idWith("unknown"), undefined);
  });
});
