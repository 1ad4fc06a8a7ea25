import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import pMap from "p-map";
import { run } from "../components/lib/util/run.ts";
import { stdinShellCommand } from "../components/shell/hostShell.ts";
import { shellOn } from "../lab/hosts/overSsh.ts";
import { type Environment, makeEnvironment } from "../test/support/environment/environment.ts";
import { labCommand } from "../test/support/environment/labCommand.ts";
import { SetupError } from "../toolchain/step.ts";
import { type BenchmarkRun, type ComparedTool, compare, type Timing } from "./compare.ts";
import { type EtcdHost, shellMemberCommands } from "./etcd/byHand.ts";
import { makeNodes } from "./nodes.ts";
import { benchmarkProject } from "./project.ts";

/**
 * How long to wait before adding an etcd member. etcd refuses to add a member until the existing
 * members have been connected for 5 seconds (`--strict-reconfig-check`).
 */
const CONNECTED_MS = 6_000;

export async function benchmarkMemberAdd(benchmark: BenchmarkRun): Promise<Timing[]> {
  const { work, signal } = benchmark;
  const nodes = await makeNodes(3, "node");
  const hosts = nodes.addresses.map(
    (address, index): EtcdHost => ({
      name: `node${index + 1}`,
      address,
      hostKey: nodes.hostKeys[index] ?? "",
    }),
  );
  const [first, , third] = hosts as [EtcdHost, EtcdHost, EtcdHost];
  const member = shellMemberCommands(first, third, nodes.keyFile, signal);
  const { begin, call, end } = benchmarkProject(
    new URL("etcd/cluster", import.meta.url),
    join(work, "growth"),
    signal,
  );
  const resize = (count: number) => call("up", "--config", `members=${count}`);
  const before = () => setTimeout(CONNECTED_MS, undefined, { signal });
  try {
    await begin({ hosts: JSON.stringify(hosts), keyFile: nodes.keyFile, members: "2" });
    await call("up");
    return await compare(
      benchmark,
      [3],
      () => ({
        name: "Pulumi",
        before,
        tasks: { "a third member": () => resize(3).then(member.healthy) },
        after: () => resize(2),
      }),
      () => ({
        name: "etcdctl",
        before,
        tasks: { "a third member": () => member.add().then(member.healthy) },
        after: member.remove,
      }),
    );
  } finally {
    await end().finally(nodes.remove);
  }
}

const MEGABYTES = 100;
/** The size of each value that the backup benchmark writes to etcd. */
const VALUE_BYTES = 10_000;
const NODE = "docker-node1";

export async function benchmarkBackup(benchmark: BenchmarkRun): Promise<Timing[]> {
  const environment = await makeEnvironment({ labs: ["overlay"] }, "bench");
  try {
    await environment.stack.up();
    await fill(environment, benchmark.signal);
    const file = join(benchmark.work, "etcd.tar");
    const labBackup: ComparedTool = {
      name: "lab backup",
      tasks: {
        backup: async () => {
          const { code, stdout, stderr } = await labCommand(environment, "backup", file);
          if (code !== 0) throw new SetupError(`${stdout}${stderr}`);
        },
      },
      after: async () => rmSync(file, { force: true }),
    };
    const onNode = (script: string) =>
      run("docker", ["exec", `dockernet-${environment.name}-${NODE}`, "sh", "-euc", script]);
    const plain = "/var/tmp/bench-plain";
    const save = `etcdctl snapshot save ${plain}.db; etcdctl snapshot restore ${plain}.db --data-dir ${plain}`;
    const access = (await environment.outputs()).hosts[NODE] ?? assert.fail(NODE);
    // For a fair comparison, do the same work as `lab backup` with etcd's own tools, except for the
    // v2 keys: start an etcd member from the snapshot, list the member's keys, copy both snapshot
    // files to the workstation's disk and compute their checksum.
    const verifyAndFetch = async () => {
      const list = "etcdctl get '' --prefix -w protobuf >/dev/null";
      const url = "http://127.0.0.1:12379";
      const input = `set -e; rm -r ${plain}; { ${list}; ${save}; } >&2
        etcd --data-dir ${plain} --heartbeat-interval 10 --election-timeout 100 --listen-peer-urls http://127.0.0.1:12380 \\
          --listen-client-urls ${url} --advertise-client-urls ${url} >/dev/null 2>&1 &
        until ss -Hltn sport = :12379 | grep -q .; do kill -0 $!; sleep 0.02; done
        ${list} --endpoints ${url}; kill -9 $!; cat ${plain}.db ${plain}/member/snap/db`;
      const fetch = '"$@" | tee "$0" | openssl sha256; sync "$0"; rm "$0"';
      await run(
        "bash",
        ["-euo", "pipefail", "-c", fetch, file, ...stdinShellCommand(shellOn(access))],
        {
          input,
        },
      );
    };
    const etcdctl: ComparedTool = {
      name: "etcdctl",
      tasks: { backup: () => onNode(save), "proved and fetched": verifyAndFetch },
      after: () => onNode(`rm -rf ${plain} ${plain}.db`),
    };
    return await compare(
      benchmark,
      [MEGABYTES],
      () => labBackup,
      () => etcdctl,
    );
  } finally {
    await environment.remove();
  }
}

/**
 * Fills etcd with test keys. The values are random, so that compression cannot shrink the backup.
 */
async function fill(environment: Environment, signal: AbortSignal): Promise<void> {
  const { hosts } = await environment.outputs();
  const address = hosts?.[NODE]?.address ?? "";
  const encoded = (content: Buffer | string) => Buffer.from(content).toString("base64");
  const numbers = Array.from({ length: (MEGABYTES * 1_000_000) / VALUE_BYTES }, (_, i) => i);
  await pMap(
    numbers,
    async (number) => {
      const body = JSON.stringify({
        key: encoded(`bench/${number}`),
        value: encoded(randomBytes(VALUE_BYTES)),
      });
      const response = await fetch(`http://${address}:2379/v3/kv/put`, {
        method: "POST",
        body,
        signal,
      });
      if (!response.ok)
        throw new SetupError(`writing a key to etcd failed: ${await response.text()}`);
    },
    { concurrency: 16 },
  );
}
