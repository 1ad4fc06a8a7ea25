import * as pulumi from "@pulumi/pulumi";
import { HostScript } from "../../host-script/HostScript.ts";
import { ownIdentity } from "../../lib/pulumi/ownLabels.ts";
import { connection, unknown, valueIfKnown } from "../../lib/pulumi/sdk.ts";
import { stackLabels } from "../../lib/util/identity.ts";
import { REATTACH } from "../../swarm-cluster/SwarmCluster.ts";
import { SwarmNetwork } from "../../swarm-network/SwarmNetwork.ts";
import { isEncrypted } from "../networkValues.ts";
import type { ComposePlan, PlannedNetwork, SwarmAccess } from "../plan/types.ts";
import { throwIfComposeProblems } from "../readProject.ts";
import type { ProjectContext } from "../sites.ts";
import { composeSubnetsOf } from "../subnets.ts";
import { membershipOf } from "./ask.ts";
import { encryptionProblems } from "./encryption.ts";
import { chooseManager } from "./manager.ts";
import { sshHostNamed } from "./names.ts";

/** True in the preview of an update that may install engines or create the swarm first. */
export const mayBePreparedLater = ({ args, opts }: ProjectContext): boolean =>
  pulumi.runtime.isDryRun() && (opts?.dependsOn !== undefined || args.clusterId !== undefined);

/** Finds the swarm of the hosts that share overlays. Throws a ComposeError if there is none. */
export async function findSwarm(
  context: ProjectContext,
  { networks }: ComposePlan,
): Promise<SwarmAccess | undefined> {
  const { component, args, history } = context;
  const overlays = networks.filter(({ driver }) => driver === "overlay");
  if (overlays.length === 0) return undefined;
  await valueIfKnown(args.clusterId);
  const alive = Object.entries(args.hosts ?? {}).filter(([, { gone }]) => !gone);
  const answers = alive.map(
    async ([name, host]) => [name, await membershipOf(component, host)] as const,
  );
  const members = overlays.flatMap(({ hosts }) => hosts);
  const { swarm, problems } = chooseManager(
    new Map(await Promise.all(answers)),
    members,
    history.record?.swarm,
  );
  if (!mayBePreparedLater(context)) throwIfComposeProblems(problems);
  const encrypted = overlays.filter(({ declared }) => isEncrypted(declared));
  if (encrypted.length > 0) {
    const encryption = await encryptionProblems(encrypted, alive);
    throwIfComposeProblems(encryption.problems);
    if (!mayBePreparedLater(context)) throwIfComposeProblems(encryption.unanswered);
  }
  const manager = swarm.manager || (members[0] ?? "");
  return args.clusterId === undefined ? { ...swarm, manager } : { manager };
}

/** Declares an overlay, and returns its name. */
export function declareOverlay(
  { name, args }: ProjectContext,
  { name: networkName, resource, declared }: PlannedNetwork,
  { manager, clusterId }: SwarmAccess,
  opts: pulumi.ComponentResourceOptions,
): pulumi.Output<string> {
  const others = Object.keys(args.hosts ?? {}).filter((host) => host !== manager);
  const network = {
    networkName,
    manager: sshHostNamed(args, manager),
    clusterId:
      args.clusterId ?? clusterId ?? (connection() ? pulumi.output(unknown as string) : ""),
    users: others.map((host) => ({ host: sshHostNamed(args, host) })),
    subnet: composeSubnetsOf(declared).subnet,
    internal: declared.internal,
    encrypted: isEncrypted(declared),
    mtu: args.overlayMtu,
    labels: { ...declared.labels, ...stackLabels(ownIdentity()), ...args.labels },
  };
  return new SwarmNetwork(`${name}-${resource}`, network, opts).networkName;
}

/** Declares, for each host with an overlay, the unit that starts services once the managers are up. */
export function declareReattachUnits(
  { name, args }: ProjectContext,
  { project, sites }: ComposePlan,
  opts: pulumi.CustomResourceOptions,
): void {
  // A `SwarmCluster` installs such a unit for all containers.
  if (args.clusterId !== undefined) return;
  for (const { host = "", networks } of sites) {
    if (!networks.some(({ driver }) => driver === "overlay")) continue;
    const unit = {
      host: sshHostNamed(args, host),
      script: new URL("reattach.sh", import.meta.url),
      variables: { REATTACH, COMPOSE_PROJECT: project.model.name },
      identity: ["COMPOSE_PROJECT"],
    };
    new HostScript(`${name}-reattach`, unit, opts);
  }
}
