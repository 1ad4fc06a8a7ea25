import { machineOf } from "../../components/host/index.ts";
import {
  EtcdMemberRecord,
  hostNameOf,
  keyOf,
  type StoredResource,
  SwarmNodeRecord,
} from "../../components/internal/index.ts";
import type { OwnHost } from "./hosts.ts";

// An environment knows a host by its name. A machine under another name would count as a new host,
// and the former name's objects would be deleted from that same machine.

/** The settings that tell the machines apart. */
type Marks = Partial<Record<"address" | "sshAddress" | "hostKey", string>>;

/**
 * Reads each host's marks from its scripts. The record of the hosts would not do, because a failed
 * update writes that record too.
 */
function recordedMarks(state: readonly StoredResource[]): Map<string, Marks> {
  const marks = new Map<string, Marks>();
  for (const resource of state) {
    const name = hostNameOf(resource);
    const machine = name === undefined ? undefined : machineOf(resource);
    if (name === undefined || !machine || machine.vmId !== undefined) continue;
    const member = EtcdMemberRecord.read(resource) ?? SwarmNodeRecord.read(resource);
    const known = marks.get(name);
    if (known && !member) continue;
    marks.set(name, {
      address: member?.address,
      sshAddress: machine.address,
      hostKey: machine.hostKey,
    });
  }
  return marks;
}

const marksOf = (host: OwnHost): Required<Marks> => ({
  address: host.address,
  sshAddress: host.ssh.address,
  hostKey: keyOf(host),
});

/** Returns an error message if a host is renamed, or has the recorded values of another host. */
export function mixedUpHostsProblem(
  hosts: readonly OwnHost[],
  state: readonly StoredResource[],
): string | undefined {
  const recorded = recordedMarks(state);
  return renamesProblem(hosts, recorded) ?? swapsProblem(hosts, recorded);
}

function renamesProblem(
  hosts: readonly OwnHost[],
  recorded: ReadonlyMap<string, Marks>,
): string | undefined {
  const renames: string[] = [];
  for (const [formerName, former] of recorded) {
    if (hosts.some(({ name }) => name === formerName)) continue;
    // Cloned machines share a host key, so the key alone proves nothing.
    const successor = hosts.find((host) => {
      const now = marksOf(host);
      const hasAddress = now.address === former.address || now.sshAddress === former.sshAddress;
      return !recorded.has(host.name) && now.hostKey === former.hostKey && hasAddress;
    });
    if (successor) renames.push(`${successor.name} is the machine that runs as ${formerName}`);
  }
  if (renames.length === 0) return undefined;
  return (
    `hosts: ${renames.join(", and ")}. A new name would replace everything on the host, ` +
    "so keep the former name until the environment is destroyed"
  );
}

function swapsProblem(
  hosts: readonly OwnHost[],
  recorded: ReadonlyMap<string, Marks>,
): string | undefined {
  const living = hosts.filter(({ name, gone }) => !gone && recorded.has(name));
  const swaps: string[] = [];
  for (const host of living) {
    const now = marksOf(host);
    const own = recorded.get(host.name) ?? {};
    // A cloud may really give one machine's public address to the other, which keeps its key.
    for (const setting of ["address", "hostKey"] as const) {
      if (own[setting] === now[setting]) continue;
      const other = living.find(({ name }) => recorded.get(name)?.[setting] === now[setting]);
      if (!other) continue;
      const was = setting === "address" ? own.address : `the machine at ${own.sshAddress}`;
      swaps.push(`${host.name} has the ${setting} of ${other.name}, and was ${was}`);
      break;
    }
  }
  if (swaps.length === 0) return undefined;
  return (
    `hosts: ${swaps.join("; ")}. Give each host its former settings. ` +
    "If a machine really gets another host's address, first move that other host in an update of its own"
  );
}
