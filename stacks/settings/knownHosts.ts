import { RunError } from "@pulumi/pulumi/errors.js";
import { keyOf, nameOf, type StoredResource } from "../../components/internal/index.ts";
import { DEMO } from "../checks/overlayNames.ts";
import { InferredHostRecord } from "../compat/inferredHosts.ts";
import { firstHostProblem, inRecordedOrder, withGoneLast } from "./hostOrder.ts";
import { HostRecord } from "./hostRecord.ts";
import type { OwnHost } from "./hosts.ts";
import { lastOutputs } from "./lastOutputs.ts";
import { mixedUpHostsProblem } from "./mixedUpHosts.ts";
import { usesHosts } from "./placement.ts";
import { nodeAddresses, type PracticeNodes } from "./practiceNodes.ts";
import type { Config } from "./resolved.ts";

/**
 * Applies the host order, numbers, identities and names that the previous update recorded. Throws if
 * the settings would lose data, by replacing a practice node, by mixing hosts up, or by removing a
 * swarm's first host.
 */
export function withKnownHosts(config: Config, state: readonly StoredResource[]): Config {
  if (!usesHosts(config)) return config;
  const record = readHostRecord(config.identity.stack, state);
  const problem =
    config.hosts.length === 0
      ? nodesProblem(config.nodes, record)
      : (mixedUpHostsProblem(config.hosts, state) ?? firstHostProblem(config, record));
  if (problem !== undefined) throw new RunError(problem);
  const hosts = inRecordedOrder(knownHosts(config, record), record);
  return withGoneLast({ ...withRecordedNames(config, state, record), hosts });
}

/**
 * Keeps the tutorial's names for an environment that runs with them, because a new name would
 * replace an etcd member, a network or a volume.
 */
function withRecordedNames(
  config: Config,
  state: readonly StoredResource[],
  record: HostRecord,
): Config {
  const namesOf = (component: string) =>
    state.filter(({ type }) => type === `dockernet:index:${component}`).map(nameOf);
  const members = namesOf("EtcdMember");
  const networks = [...namesOf("SwarmNetwork"), ...namesOf("OverlayNetwork")];
  const hosts = [...record.hosts, ...config.hosts];
  const hasTutorialMember = hosts.some(({ name }) => members.includes(`etcd-${name}`));
  const hasTutorialNames = hasTutorialMember || networks.includes(DEMO);
  return hasTutorialNames ? { ...config, derivesNames: false } : config;
}

/**
 * Reads the hosts' order, numbers and identities that the previous update recorded in the Pulumi
 * state. Throws if that record is unreadable, because without it the hosts would be renumbered and
 * settings that lose the hosts' data would go undetected.
 */
export function readHostRecord(stack: string, state: readonly StoredResource[]): HostRecord {
  const outputs = lastOutputs(state);
  if (outputs === undefined) return { hosts: [] };
  const read =
    "hostRecord" in outputs
      ? HostRecord.safeParse(outputs.hostRecord)
      : InferredHostRecord.safeParse(outputs);
  if (read.success) return read.data;
  const where = read.error.issues[0]?.path.join(".") || "the whole record";
  throw new RunError(
    `the state of ${stack} has a record of its hosts that cannot be read (at ${where}), so nothing was changed. ` +
      "If a newer dockernet wrote the state, upgrade this checkout. If the state was edited, import the original: " +
      `npx pulumi stack import -s ${stack} --file FILE`,
  );
}

/** Returns an error message if the settings would replace a practice node and lose its data. */
export function nodesProblem(now: PracticeNodes, record: HostRecord): string | undefined {
  for (const [name, address] of Object.entries(nodeAddresses(now))) {
    const node = record.hosts.find((host) => host.name === name)?.practiceNode;
    if (!node) continue;
    const { lab = now.lab, kind } = node;
    if (lab === now.lab && kind === now.kind && node.address === address) continue;
    return (
      `${now.lab}: ${name} would be replaced and lose its data: it is a ${kind} of the lab ${lab} at ${node.address}, and the settings ` +
      `ask for a ${now.kind} of the lab ${now.lab} at ${address}. Revert the settings, or discard the data first: npx pulumi destroy, or npm start ` +
      `without ${lab} in labs`
    );
  }
  return undefined;
}

/**
 * Sets `identity` on each host whose SSH address has changed since the previous update. A host that
 * still has the same host key is the same machine and keeps its resources. If both the host key and
 * the address have changed, the host counts as a new machine.
 */
export const knownHosts = ({ hosts }: Pick<Config, "hosts">, record: HostRecord): OwnHost[] =>
  hosts.map((host) => {
    const known = record.hosts.find(({ name }) => name === host.name)?.login;
    if (!known || host.gone) return host;
    const hasMoved = known.address !== host.ssh.address;
    if (hasMoved && keyOf(known) !== keyOf(host)) return host;
    const identity = known.identity ?? (hasMoved ? known.address : undefined);
    return identity === undefined ? host : { ...host, identity };
  });
