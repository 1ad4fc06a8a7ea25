import { type Builds, buildLabs } from "./stacks/environment/buildLabs.ts";
import { refuseUnfitHosts } from "./stacks/environment/fitHosts.ts";
import { declareMoves } from "./stacks/environment/moves.ts";
import { collectResources, publishOutputs } from "./stacks/environment/outputs.ts";
import { showSummary } from "./stacks/environment/summary.ts";
import { withState } from "./stacks/environment/withState.ts";
import { buildApp } from "./stacks/labs/app/build.ts";
import { buildBridge } from "./stacks/labs/bridge/build.ts";
import { buildCounter } from "./stacks/labs/counter/build.ts";
import { buildEtcd } from "./stacks/labs/etcd/build.ts";
import { buildIsolation } from "./stacks/labs/isolation/build.ts";
import { buildLinks } from "./stacks/labs/links/build.ts";
import { buildMacvlan } from "./stacks/labs/macvlan/build.ts";
import { buildNamespaces } from "./stacks/labs/namespaces/build.ts";
import { buildOverlay } from "./stacks/labs/overlay/build.ts";
import { buildPorts } from "./stacks/labs/ports/build.ts";
import { buildSwarm } from "./stacks/labs/swarm/build.ts";
import type { StackConfig } from "./stacks/settings/displaced.ts";

/** What each lab declares, in the tutorial's order. The setting `labs` chooses among the labs. */
export const BUILDS: Builds = {
  namespaces: buildNamespaces, // two network namespaces, and a veth pair between them
  bridge: buildBridge, // containers on docker0 and on a bridge network, and a host beyond the NAT
  links: buildLinks, // a legacy link, and a bridge network on which names resolve
  ports: buildPorts, // two nginx containers, one of them with a published port
  isolation: buildIsolation, // a container without a network, and a container on the host's network
  counter: buildCounter, // flask and redis on a bridge network, with flask's port published
  etcd: buildEtcd, // an etcd cluster on two hosts, installed and started by remote commands
  overlay: buildOverlay, // that cluster, engines that use it, and an overlay network with containers
  macvlan: buildMacvlan, // a macvlan network that puts two containers on a simulated LAN
  swarm: buildSwarm, // a swarm, its overlay network, and the hit counter as services
  app: buildApp, // the networks and containers of your own Compose file, on one host or several
};

/** The Pulumi program: builds the labs of the settings, and returns the stack's outputs. */
export default async (settings: StackConfig) => {
  const config = await withState(settings);
  await refuseUnfitHosts(config);
  await declareMoves(config);
  const resources = collectResources();
  const outputs = buildLabs(BUILDS, config);
  const published = await publishOutputs(outputs, config, resources);
  await showSummary(outputs, config.shortOutputs);
  return published;
};
