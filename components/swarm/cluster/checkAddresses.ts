import * as pulumi from "@pulumi/pulumi";
import { askHost } from "../../host/access/ask.ts";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { awaitAddresses } from "../../host/access/lateAddresses.ts";
import { refuseMistakenIdentity } from "../../host/access/refusals.ts";
import { holderOf, whereaboutsOf } from "../../host/access/vm.ts";
import { isGone } from "../../host/machines/host.ts";
import { machineOf } from "../../host/machines/recorded.ts";
import { isPlain } from "../../internal/pulumi/checked.ts";
import { waitsForOthers } from "../../internal/pulumi/independent.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { readScript } from "../../internal/shell/scriptText.ts";
import { keyOf } from "../../internal/shell/sshOptions.ts";
import { SwarmNodeRecord } from "../../internal/state/records/swarm.ts";
import {
  changedAddressProblem,
  exclusionProblem,
  isSamePair,
  missingAddressProblem,
  parseHostAddresses,
  type SurveyedNode,
} from "./addresses.ts";
import type { SwarmNode } from "./settings.ts";

const ADDRESSES = readScript(new URL("addresses.sh", import.meta.url));

/**
 * Asks the hosts whose addresses are new or changed, and throws if a swarm cannot use those
 * addresses or the host's engine. A new host that does not answer may still be booting, so node.sh
 * checks that host.
 */
export async function checkAddresses(
  cluster: pulumi.Resource,
  name: string,
  nodes: readonly SwarmNode[],
  opts: pulumi.ComponentResourceOptions = {},
): Promise<void> {
  const alive = nodes.filter(({ host }) => !isGone(host));
  const surveys = await Promise.all(alive.map((node) => survey(cluster, name, node)));
  const surveyed = surveys.filter((node) => node !== undefined);

  const missing = surveyed.flatMap((node) => missingAddressProblem(node) ?? []);
  const obstacles = [...missing, ...surveyed.flatMap((node) => exclusionProblem(node) ?? [])];
  if (obstacles.length > 0) {
    if (hasPlainAddresses(nodes) && !waitsForOthers(opts)) throw refusal(obstacles.join("\n"));
    if (pulumi.runtime.isDryRun()) await logWarning(obstacles.join("\n"), cluster);
  }
  const changed = changedAddressProblem(surveyed);
  // Nobody should dissolve a swarm for an address that the host lacks.
  if (changed !== undefined) throw refusal(missing.join("\n") || changed);
}

/** Returns undefined if a preview does not know the node's addresses. */
async function survey(
  cluster: pulumi.Resource,
  name: string,
  { nodeName, role, host, address, dataAddress = address }: SwarmNode,
): Promise<SurveyedNode | undefined> {
  const declared = await valueIfKnown({ nodeName, role, address, dataAddress });
  if (!declared) return undefined;
  const run = await lastRunOf(`${name}-${nodeName}`, host, cluster);
  await refuseMistakenIdentity(host, run && machineOf(run));
  const last = (await whereaboutsOf(host, holderOf(host), run)) === "here" ? run : undefined;
  const recorded = SwarmNodeRecord.read(last);
  if (recorded && isSamePair(recorded, declared)) return declared;

  await awaitAddresses(host, [address, dataAddress]);
  const printed = await askHost(host, ADDRESSES);
  const answer = typeof printed === "string" ? parseHostAddresses(printed) : printed;
  if (host.kind === "local") return { ...declared, answer, recorded };
  const login = await valueIfKnown(host.connection);
  const former = last?.connection;
  if (!login || !former || keyOf(login) !== keyOf(former)) return { ...declared, answer };
  const hasMoved = typeof printed === "string" && login.host !== former.host;
  const sshMove = hasMoved ? { from: former.host, to: login.host } : undefined;
  return { ...declared, answer, recorded, sshMove };
}

/** An address that is an output may come from a resource that changes the network, as a VPN does. */
export const hasPlainAddresses = (nodes: readonly SwarmNode[]): boolean =>
  nodes.every(({ address, dataAddress, host }) =>
    isPlain([address, dataAddress, host.kind === "ssh" && host.connection.host]),
  );
