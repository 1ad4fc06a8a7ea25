import * as pulumi from "@pulumi/pulumi";
import { HostScript } from "../../host/HostScript.ts";
import { ownIdentity } from "../../internal/pulumi/ownLabels.ts";
import { connection, unknown } from "../../internal/pulumi/sdk.ts";
import { stackLabels } from "../../internal/util/identity.ts";
import { REATTACH } from "../../swarm/SwarmCluster.ts";
import { SwarmNetwork } from "../../swarm/SwarmNetwork.ts";
import { sshHostNamed } from "../connect/names.ts";
import type { ProjectContext } from "../connect/types.ts";
import { composeSubnetsOf } from "../model/subnets.ts";
import type { ComposePlan, PlannedNetwork, SwarmAccess } from "../plan/types.ts";
import { isEncrypted } from "../read/networkValues.ts";

export function declareOverlay(
  { name, args }: ProjectContext,
  { name: networkName, resource, declared }: PlannedNetwork,
  { manager, clusterId }: SwarmAccess,
  opts: pulumi.ComponentResourceOptions,
): SwarmNetwork {
  const others = Object.keys(args.hosts ?? {}).filter((host) => host !== manager);
  const network = {
    networkName,
    manager: sshHostNamed(args, manager),
    clusterId:
      args.clusterId ?? clusterId ?? (connection() ? pulumi.output(unknown as string) : ""),
    users: others.map((host) => ({ host: sshHostNamed(args, host) })),
    subnet: composeSubnetsOf(declared).subnet,
    internal: declared.internal,
    encrypted: isEncrypted(declared) ? true : undefined,
    mtu: args.overlayMtu,
    labels: { ...declared.labels, ...stackLabels(ownIdentity()), ...args.labels },
  };
  return new SwarmNetwork(`${name}-${resource}`, network, opts);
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
      variables: { COMPOSE_PROJECT: project.model.name },
      helpers: { REATTACH },
      identity: ["COMPOSE_PROJECT"],
    };
    new HostScript(`${name}-reattach`, unit, opts);
  }
}
