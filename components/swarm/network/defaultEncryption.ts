import * as pulumi from "@pulumi/pulumi";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { isGone } from "../../host/machines/host.ts";
import { logInfo } from "../../internal/pulumi/log.ts";
import {
  awaitDependencies,
  connection,
  refusal,
  unknown,
  valueIfKnown,
} from "../../internal/pulumi/sdk.ts";
import { SwarmNetworkRecord } from "../../internal/state/records/swarm.ts";
import { withoutPrefix } from "../../internal/util/cidr.ts";
import { isPublic } from "../../internal/util/ranges.ts";
import { acceptsClearTraffic, clearTrafficProblem } from "../../overlay/clearTraffic.ts";
import { declaredNodes } from "../cluster/declaredNodes.ts";
import { addressPairOf } from "../cluster/settings.ts";
import { compareEngines, lacksEsp } from "./encryption.ts";
import { type DeclaredOverlay, hostsOf } from "./hosts.ts";
import { refuseIncompleteSurvey, surveyNetworks } from "./nodeNetworks.ts";

type Choice = "clear" | "encrypted" | "undecided" | "exposed";

/**
 * Decides about an overlay whose program does not choose. `addresses` are those to which the swarm's
 * nodes send VXLAN, or undefined if they are not known yet. An existing overlay never changes by
 * itself, because a change recreates the overlay's containers.
 */
export function chooseEncryption(
  addresses: readonly string[] | undefined,
  last: SwarmNetworkRecord | undefined,
): Choice {
  if (last?.isEncryptedByDefault) return "encrypted";
  if (!addresses) return last ? (last.isEncrypted ? "encrypted" : "clear") : "undecided";
  if (!addresses.some(isPublic)) return "clear";
  if (!last || last.isEncrypted) return "encrypted";
  return addresses.length > 1 ? "exposed" : "clear";
}

/** Returns whether an overlay without the argument `encrypted` is encrypted, or throws the choices. */
export async function isEncryptedByDefault(
  network: pulumi.Resource,
  name: string,
  args: DeclaredOverlay,
  opts: pulumi.ComponentResourceOptions | undefined,
): Promise<pulumi.Input<boolean>> {
  if (!connection() || acceptsClearTraffic()) return false;
  const last = SwarmNetworkRecord.read(await lastRunOf(name, args.manager, network));
  // The dependencies of the component and of the id may start the hosts and make the swarm.
  if (!last) await Promise.all([awaitDependencies(network, opts), valueIfKnown(args.clusterId)]);
  const subject = `swarm network ${(await valueIfKnown(args.networkName)) ?? name}`;
  const addresses = await dataAddressesOf(args, last ? undefined : subject);
  const choice = chooseEncryption(addresses, last);
  if (choice === "undecided") {
    const isCreatedNow = !pulumi.runtime.isDryRun() && (await valueIfKnown(args.clusterId));
    if (isCreatedNow) throw refusal(`${subject}: ${SILENT_MANAGER}`);
    return pulumi.output(unknown as boolean);
  }
  if (choice === "clear") return false;

  const reason = `the swarm has the public address ${addresses?.find(isPublic) ?? "of a former node"}`;
  if (choice === "exposed") {
    const encrypt =
      'Encrypt the overlay, which recreates its containers: encrypted: true, or in a Compose file driver_opts: {encrypted: ""}';
    throw refusal(clearTrafficProblem(`${subject} is not encrypted, and ${reason}`, [encrypt]));
  }
  const obstacles = await encryptionObstacles(args);
  if (obstacles.length > 0) {
    const problem = `${subject} must be encrypted, because ${reason}, but the hosts cannot encrypt`;
    throw refusal(clearTrafficProblem(problem, [obstacles.join(". "), USE_PRIVATE_ADDRESSES]));
  }
  if (!last && !pulumi.runtime.isDryRun()) {
    const note = `${subject} is encrypted, because ${reason}. Each firewall between the hosts must allow IP protocol 50`;
    await logInfo(note, network);
  }
  return true;
}

const SILENT_MANAGER =
  "the manager does not list the swarm's nodes, so the need for encryption is unknown. " +
  "docker node ls on the manager says why";
const USE_PRIVATE_ADDRESSES = "Give the nodes addresses of a private network or VPN";

/**
 * The manager is asked for the nodes that the program does not declare: always if the program
 * declares no node, and otherwise only for a new overlay, which `newOverlay` names.
 */
async function dataAddressesOf(
  args: DeclaredOverlay,
  newOverlay: string | undefined,
): Promise<string[] | undefined> {
  const nodes = declaredNodes().ofSwarm(args.manager, args.clusterId);
  const pairs = await valueIfKnown(nodes.map(addressPairOf));
  if (!pairs) return undefined;
  const alive = pairs.filter((_, index) => !nodes[index] || !isGone(nodes[index].host));
  const declared = alive.map(({ dataAddress }) => dataAddress);
  if (nodes.length > 0 && newOverlay === undefined) return declared;

  const survey = await surveyNetworks(hostsOf(args).filter(({ isManager }) => isManager));
  if (newOverlay !== undefined) refuseIncompleteSurvey(survey, newOverlay);
  const undeclared = survey.nodes
    .map(withoutPrefix)
    .filter((listed) => !pairs.some(({ address }) => address === listed));
  // A swarm has at least one node, so an empty list means that the manager has not told.
  return nodes.length + undeclared.length > 0 ? [...declared, ...undeclared] : undefined;
}

/** Leaves out the hosts that do not answer, whose steps check the kernel again. */
async function encryptionObstacles(args: DeclaredOverlay): Promise<string[]> {
  const hosts = hostsOf(args);
  const [kernels, { problem }] = await Promise.all([
    Promise.all(hosts.map(({ host }) => lacksEsp(host))),
    compareEngines(hosts.map(({ name, host }) => [name, host])),
  ]);
  const lacking = hosts.filter((_, index) => kernels[index] === true).map(({ name }) => name);
  const obstacles: string[] = [];
  if (lacking.length > 0) obstacles.push(`Provide the kernel module esp4 on ${lacking.join(", ")}`);
  if (problem) obstacles.push(problem);
  return obstacles;
}
