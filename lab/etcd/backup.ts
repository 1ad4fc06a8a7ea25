import { resolve } from "node:path";
import { elapsed } from "../../toolchain/step.ts";
import { LabError } from "../cli/errors.ts";
import { contextOf, type EnvironmentHost, environmentHost } from "../findings/context.ts";
import { membersOf } from "../findings/host.ts";
import { copyProblem, digestOf, inKeys } from "../observe/etcd/keys.ts";
import { etcdDownload, keysIn } from "../observe/etcd/script.ts";
import { etcdMember } from "../observe/etcd.ts";
import type { Facts } from "../observe/facts.ts";
import { hostNamed } from "../observe/sessions.ts";
import type { Outputs } from "../state/outputs.ts";
import { backupName, backupsFolder, packBackup, type Taken, unpackedBytes, writeBackup } from "./backupFile.ts";

const SCRIPT = new URL("backup.sh", import.meta.url);

/** Maximum size of the copy, which is held in memory. */
const MAX_BYTES = 300 * 2 ** 20;

/** Prints one step of a command. */
export type Report = (line: string) => void;

/** Copies the etcd cluster of an environment and verifies the copy. Throws a LabError if there is no good copy. */
export async function takeBackup(environment: string, outputs: Outputs, report: Report): Promise<Taken> {
  const context = contextOf(environment, outputs);
  const members = membersOf(context);
  if (members.length === 0)
    throw new LabError(`environment ${environment} has no etcd cluster; the lab overlay has one`);
  const hosts = members.map(({ on }) => environmentHost(context, on));
  const source = await sourceOf(environment, hosts);
  report(`copying the data of ${source.name}, and starting a scratch member from the copy`);
  const access = hostNamed(outputs.hosts, source.name);
  const variables = { NAME: source.name, MAX_BYTES: String(MAX_BYTES) };
  const { facts, bytes } = await etcdDownload(source.name, access, SCRIPT, "backup", variables);
  const file = (key: string, from: number) => {
    const size = Number(facts.get(key));
    if (size > 0 && from + size <= bytes.length) return bytes.subarray(from, from + size);
    throw new LabError(`${source.name} did not send the whole ${key} of its etcd; try again`);
  };
  const keys = (when: string) => keysIn(facts, when, source.name);
  const copy = keys("scratch");
  const problem = copyProblem(copy, keys("before"), keys("after"));
  if (problem) throw new LabError(`the copy of ${source.name} is not good: ${problem}; nothing was written, try again`);
  const data = file("data", 0);
  await unpackedBytes({ data });
  return {
    environment,
    time: new Date().toISOString(),
    etcd: factOf(facts, "version", source.name),
    token: factOf(facts, "token", source.name),
    source: source.name,
    members: Object.fromEntries(members.map(({ name, peer }) => [name, peer])),
    keys: copy,
    data,
    snapshot: file("snapshot", data.length),
  };
}

/** Takes a backup into a file, by default into one of the environment's own folder; returns it with the file's path and size. */
export async function saveBackup(environment: string, outputs: Outputs, report: Report, file?: string) {
  const began = performance.now();
  const taken = await takeBackup(environment, outputs, report);
  const target = file ?? resolve(backupsFolder(environment), backupName(new Date(taken.time)));
  const content = packBackup(taken);
  writeBackup(target, content);
  report(`the scratch member holds ${inKeys(digestOf(taken.keys))}, as the cluster does`);
  report(`${target}, ${content.length} bytes, in ${elapsed(began)}`);
  return { taken, target, bytes: content.length };
}

/** The leader, whose log has every committed entry; else a member with a quorum. */
async function sourceOf(environment: string, hosts: readonly EnvironmentHost[]): Promise<EnvironmentHost> {
  const found = await Promise.all(hosts.map(async (host) => ({ host, member: await etcdMember(host.session) })));
  const healthy = found.filter(({ member }) => member?.healthy);
  const best = healthy.find(({ member }) => member?.role === "leader") ?? healthy[0];
  if (best) return best.host;
  throw new LabError(
    `no member of etcd in environment ${environment} has a quorum (asked: ${hosts.map(({ name }) => name).join(", ")}), ` +
      `so nothing is known to be whole; npx lab explain ${environment} 9.3 says why`,
  );
}

function factOf(facts: Facts, key: string, host: string): string {
  const value = facts.get(key);
  if (!value) throw new LabError(`${host} did not send the ${key} of its etcd; try again`);
  return value;
}
