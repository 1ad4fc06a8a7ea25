import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import pMap from "p-map";
import { stdinShellCommand } from "../components/internal/shell/hostShell.ts";
import { run } from "../components/internal/util/run.ts";
import { shellOn } from "../lab/hosts/overSsh.ts";
import { makeEnvironment } from "../test/support/environment/environment.ts";
import { labCommand } from "../test/support/environment/labCommand.ts";
import { plainClient, startWriter } from "../test/support/etcd/client.ts";
import { SetupError } from "../toolchain/step.ts";
import {
  type BenchmarkRun,
  type ComparedTool,
  compare,
  markdownTable,
  report,
  type Timing,
} from "./compare.ts";
import { type EtcdHost, shellMemberCommands } from "./etcd/byHand.ts";
import { makeNodes } from "./nodes.ts";
import { benchmarkProject } from "./project.ts";

/**
 * How long to wait before adding an etcd member. etcd refuses to add a member until the existing
 * members have been connected for 5 seconds (`--strict-reconfig-check`).
 */
const CONNECTED_MS = 6_000;

/** Creates three practice nodes, and the project of a cluster with `members` members on them. */
async function makeCluster({ work, signal }: BenchmarkRun, folder: string, members: number) {
  const nodes = await makeNodes(3, "node");
  const hosts = nodes.addresses.map(
    (address, index): EtcdHost => ({
      name: `node${index + 1}`,
      address,
      hostKey: nodes.hostKeys[index] ?? "",
    }),
  );
  const { begin, call, end } = benchmarkProject(
    new URL("etcd/cluster", import.meta.url),
    join(work, folder),
    signal,
  );
  const settings = { hosts: JSON.stringify(hosts), keyFile: nodes.keyFile, members: `${members}` };
  return {
    hosts: hosts as [EtcdHost, EtcdHost, EtcdHost],
    keyFile: nodes.keyFile,
    call,
    deploy: () => begin(settings).then(() => call("up")),
    remove: () => end().finally(nodes.remove),
  };
}

export async function benchmarkMemberAdd(benchmark: BenchmarkRun): Promise<Timing[]> {
  const { signal } = benchmark;
  const { hosts, keyFile, call, deploy, remove } = await makeCluster(benchmark, "growth", 2);
  const [first, , third] = hosts;
  const member = shellMemberCommands(first, third, keyFile, signal);
  const resize = (count: number) => call("up", "--config", `members=${count}`);
  const before = () => setTimeout(CONNECTED_MS, undefined, { signal });
  try {
    await deploy();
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
    await remove();
  }
}

/** Times an unchanged `up` of three members with and without the probes, while a client writes. */
export async function benchmarkVerdict(benchmark: BenchmarkRun): Promise<string> {
  const { hosts, call, deploy, remove } = await makeCluster(benchmark, "verdict", 3);
  const urls = hosts.map(({ address }) => `http://${address}:2379`);
  const pauses: string[][] = [];
  const upWith = (name: string, probes: boolean) => (megabytes: number) => {
    const up = async () => {
      const writer = startWriter(plainClient("v3"), urls);
      await call("up", "--config", `dockernet:probes=${probes}`).finally(writer.stop);
      const { longestMs } = await writer.stop();
      pauses.push([`${megabytes}`, name, (longestMs / 1000).toFixed(2)]);
    };
    return { name, tasks: { "an unchanged up": up } };
  };
  try {
    await deploy();
    const timings: Timing[] = [];
    for (const megabytes of [0, 500]) {
      await fill(hosts[0].address, megabytes, benchmark.signal);
      const tools = [upWith("with the verdict", true), upWith("without probes", false)];
      timings.push(...(await compare(benchmark, [megabytes], ...tools)));
    }
    const head = ["N", "up", "longest pause of a writer"];
    return `${report("N megabytes of keys", timings)}\n\n${markdownTable(head, pauses)}`;
  } finally {
    await remove();
  }
}

const MEGABYTES = 100;
/** The size of each value that the benchmarks write to etcd. */
const VALUE_BYTES = 10_000;
const NODE = "docker-node1";

export async function benchmarkBackup(benchmark: BenchmarkRun): Promise<Timing[]> {
  const environment = await makeEnvironment({ labs: ["overlay"] }, "bench");
  try {
    await environment.stack.up();
    const access = (await environment.outputs()).hosts[NODE] ?? assert.fail(NODE);
    await fill(access.address, MEGABYTES, benchmark.signal);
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
async function fill(address: string, megabytes: number, signal: AbortSignal): Promise<void> {
  const encoded = (content: Buffer | string) => Buffer.from(content).toString("base64");
  const numbers = Array.from({ length: (megabytes * 1_000_000) / VALUE_BYTES }, (_, i) => i);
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
