import {
  REMOTE_COMMAND,
  type StoredResource,
  scriptRunOf,
  stepNameOf,
} from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { type EtcdHost, etcdScript } from "../hosts/etcd/script.ts";
import { KeyNotFound, lastingKeys, V2Response } from "../hosts/etcd/v2.ts";
import { parseJsonOrUndefined } from "../hosts/readJson.ts";
import { RESTORE_SCRIPT } from "./inspect.ts";
import type { Backup } from "./readBackup.ts";
import { isFromOtherCluster, type RestorePlan } from "./restorePlan.ts";

/**
 * Where a restored cluster gets the keys of the Docker engines from: from a running etcd member,
 * from the backup, or from nowhere, which leaves the cluster without networks.
 */
export type NetworkSource = EtcdHost | "backup" | "none";

/** Chooses the source for a cluster in which the stack's engines keep their networks. */
export async function networkSourceOf(
  { cluster, backup, members }: RestorePlan,
  resources: readonly StoredResource[],
): Promise<NetworkSource> {
  const healthy = cluster.members.find((_, index) => members[index]?.healthy);
  if (healthy) return healthy;
  const isCurrent =
    !isFromOtherCluster(backup, members) && (await backupHasNetworks(backup, resources));
  return isCurrent ? "backup" : "none";
}

/** An overlay network's scripts print the network's id, except those that read a host's MTU. */
const printsNetworkId = (resource: StoredResource): boolean =>
  resource.urn.includes(":OverlayNetwork$") &&
  resource.type === REMOTE_COMMAND &&
  !/-mtu-\d+$/.test(stepNameOf(resource));

/** True if the backup contains every overlay network that is recorded in the Pulumi state. */
export async function backupHasNetworks(
  backup: Pick<Backup, "keys">,
  resources: readonly StoredResource[],
): Promise<boolean> {
  const ids = resources.filter(printsNetworkId).map((script) => scriptRunOf(script).output);
  const missing = new Set(ids.map((id) => `/docker/network/v1.0/network/${id}`));
  for await (const { key } of backup.keys()) missing.delete(key);
  return missing.size === 0;
}

/** Returns the variable STORE of restore.sh, or no variable to keep the backup's networks. */
export async function storeVariable(source: NetworkSource): Promise<Record<string, string>> {
  if (source === "backup") return {};
  if (source === "none") return { STORE: "" };
  const facts = await etcdScript(source, { script: RESTORE_SCRIPT, verb: "networks" });
  const answer = parseJsonOrUndefined(facts.get("networks"));
  if (KeyNotFound.safeParse(answer).success) return { STORE: "" };
  const node = V2Response.safeParse(answer).data?.node;
  if (!node)
    throw new LabError(`etcd on ${source.name} did not list the engines' networks; try again`);
  const lines = lastingKeys(node).map(({ key = "", value = "" }) => {
    const encodedKey = key.split("/").map(encodeURIComponent).join("/");
    return `${encodedKey} ${encodeURIComponent(value)}`;
  });
  return { STORE: lines.join("\n") };
}
