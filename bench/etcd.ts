import { randomBytes } from "node:crypto";
import { rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { stop } from "esbuild";
import pMap from "p-map";
import { stdinShellCommand } from "../components/internal/shell/hostShell.ts";
import { run } from "../components/internal/util/run.ts";
import { runOverSsh, shellOn } from "../lab/hosts/overSsh.ts";
import { plainClient, startWriter } from "../test/support/etcd/client.ts";
import { bundle } from "../toolchain/package/bundle.js";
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
async function makeCluster(
  { work, signal }: BenchmarkRun,
  folder: string,
  members: number,
  more: Readonly<Record<string, string>> = {},
) {
  const nodes = await makeNodes(3, "node");
  const hosts = nodes.addresses.map(
    (address, index): EtcdHost => ({
      name: `node${index + 1}`,
      address,
      hostKey: nodes.hostKeys[index] ?? "",
    }),
  );
  const { begin, call, inProject, end } = benchmarkProject(
    new URL("etcd/cluster", import.meta.url),
    join(work, folder),
    signal,
  );
  const settings = { hosts: JSON.stringify(hosts), keyFile: nodes.keyFile, members: `${members}` };
  return {
    hosts: hosts as [EtcdHost, EtcdHost, EtcdHost],
    keyFile: nodes.keyFile,
    call,
    inProject,
    deploy: () => begin({ ...settings, ...more }).then(() => call("up")),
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

/** The size of each value that the benchmarks write to etcd. */
const VALUE_BYTES = 10_000;
const BACKUP_MEGABYTES = [1, 1000];

/**
 * Times the package's backup and restore of one member, with and without the v2 API. etcdctl saves
 * a snapshot on the host, and sends it through the same SSH login.
 */
export async function benchmarkBackup(benchmark: BenchmarkRun): Promise<string> {
  const command = join(benchmark.work, "dockernet.cjs");
  await bundle(command);
  // esbuild's process would count as memory of the timed commands.
  await stop();
  const tables: string[] = [];
  for (const enableV2 of [true, false]) {
    const timings = await timeBackups(benchmark, command, enableV2);
    const title = `N megabytes of keys, enableV2: ${enableV2}`;
    tables.push(report(title, timings), report("Their peak memory", timings, "MiB"));
  }
  return tables.join("\n\n");
}

async function timeBackups(benchmark: BenchmarkRun, command: string, enableV2: boolean) {
  const cluster = await makeCluster(benchmark, `backup-${enableV2}`, 1, {
    enableV2: `${enableV2}`,
  });
  const [{ name, address, hostKey }] = cluster.hosts;
  const access = {
    address,
    port: 22,
    user: "root",
    sudo: false,
    hostKey,
    keyFile: cluster.keyFile,
  };
  const file = join(benchmark.work, "etcd.tar");
  const dockernet = (...args: string[]) =>
    cluster.inProject(process.execPath, command, ...args, file, "--stack", "bench");
  const ours: ComparedTool = {
    name: "dockernet",
    tasks: {
      backup: () => dockernet("backup"),
      restore: () => dockernet("restore", "--yes", "--overwrite"),
    },
    async after() {
      rmSync(file, { force: true });
      await runOverSsh(access, `rm -rf /var/lib/dockernet-etcd-${name}/data.before-*`);
    },
  };
  const input =
    "set -e; cd /var/tmp; etcdctl --command-timeout 10m snapshot save saved.db >&2; cat saved.db; rm saved.db";
  const fetch = ["-ec", '"$@" >"$0"; sync "$0"', file, ...stdinShellCommand(shellOn(access))];
  const etcdctl: ComparedTool = {
    name: "etcdctl",
    tasks: { backup: () => run("sh", fetch, { input }) },
    async after() {
      console.log(`the snapshot has ${statSync(file).size} bytes`);
      rmSync(file);
    },
  };
  try {
    await cluster.deploy();
    const timings: Timing[] = [];
    let filled = 0;
    for (const megabytes of BACKUP_MEGABYTES) {
      await fill(address, megabytes - filled, benchmark.signal);
      filled = megabytes;
      timings.push(
        ...(await compare(
          benchmark,
          [megabytes],
          () => ours,
          () => etcdctl,
        )),
      );
    }
    return timings;
  } finally {
    await cluster.remove();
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
        key: encoded(`bench/${megabytes}/${number}`),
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
