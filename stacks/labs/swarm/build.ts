import * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { REDIS, WEB } from "../../../components/container/index.ts";
import { labelList } from "../../../components/forLabs.ts";
import { SwarmCluster, SwarmNetwork, SwarmService } from "../../../components/index.ts";
import { GWBRIDGE } from "../../../components/internal/index.ts";
import { DEMO, OUTSIDER, overlayContainer, TUTORIAL_COUNTER } from "../../checks/overlayNames.ts";
import type { LabOutputs } from "../../checks/schema.ts";
import {
  BUILT_IN_NETWORKS,
  type ContainerHost,
  type Lab,
  type Network,
  TINY,
} from "../../environment/lab.ts";
import type { LabHost } from "../../environment/labDependencies.ts";
import { containerHost, isAlive } from "../../environment/labHosts.ts";
import type { SharedResources } from "../../environment/shared.ts";
import { overlayNetworkParts } from "../../topology/ofComponents.ts";
import { containerPart, publishPart } from "../../topology/parts.ts";
import { EVERY_ADDRESS } from "../../values/fields.ts";
import { isSwarmPublished } from "../../values/publishing.ts";
import { settingInput } from "../../values/secrets.ts";
import type { LabSettings } from "../index.ts";
import { STORE_LABELS, swarmChecks } from "./checks.ts";
import { POOL_PREFIX } from "./description.ts";

type Settings = LabSettings["swarm"];
/**
 * A host, together with the id that the minimal container image (images/tiny) has on the host's
 * Docker engine.
 */
type SuppliedHost = LabHost & { readonly tiny: pulumi.Output<string> };

/**
 * Builds rows 9.5 to 9.8 of the tutorial, and the hit counter of row 8, on engines in Swarm mode.
 * The swarm managers store the overlay network and schedule the services' tasks.
 */
export function buildSwarm(lab: Lab, settings: Settings, shared: SharedResources): LabOutputs {
  const hosts = shared
    .hosts()
    .map((host): SuppliedHost => ({ ...host, tiny: shared.imageOn("tiny", host) }));
  const [first] = hosts;
  if (!first) throw new Error("expected at least one member");
  const isPublished = isSwarmPublished(shared.publishAddress, first.ssh.resource !== undefined);

  const { clusterId } = createSwarm(lab, settings, shared, hosts);
  const { mtu } = settings;
  const demo = shared.nameOnHosts(DEMO);
  const subnet = shared.swarmSubnet;
  const users = hosts.slice(1).map(({ ssh: host, tiny }) => ({ host, image: tiny }));
  const { networkName } = new SwarmNetwork(
    demo,
    { networkName: demo, subnet, labels: lab.labels, manager: first.ssh, clusterId, mtu, users },
    { parent: lab },
  );
  const network: Network = { name: demo, networkName, beside: GWBRIDGE };
  const alive = hosts.filter(isAlive);
  // Each engine starts a Docker provider, so connect only to the engines that the lab needs.
  const hostsOfCounter = settings.services ? alive.slice(0, 1) : [];
  const engines = (settings.containers ? alive : hostsOfCounter).map((host) => ({
    ...containerHost(lab, host, host.tiny, network.networkName),
    number: host.number,
  }));
  const containers = (settings.containers ? engines : []).map((engine) => {
    const base = overlayContainer(engine.number);
    const { name } = lab.container(base, { ...TINY, hostname: base, network }, engine);
    return { base, place: { container: name, on: engine.on } };
  });
  const [engine] = engines;
  if (engine && settings.containers)
    lab.container(OUTSIDER, { ...TINY, network: BUILT_IN_NETWORKS.bridge }, engine);
  if (settings.services)
    hitCounter(lab, settings, shared, { hosts, first, engine, clusterId, network, isPublished });

  // A worker has the network only while a container is attached.
  const isOnEveryHost = settings.containers || settings.services;
  const hostsWithNetwork = alive.filter(
    ({ name }, index) => isOnEveryHost || index === 0 || shared.overlayGuestHosts.includes(name),
  );
  lab.record(...overlayNetworkParts(demo, subnet, hostsWithNetwork));
  const outsider = shared.nameOnHosts(OUTSIDER);
  const built = { network: demo, subnet, containers, outsider, counter: shared.swarmCounter };
  return {
    ...(settings.services && isPublished
      ? shared.directionsTo("counter", first.name, settings.port)
      : { urls: {} }),
    overlay: { ...lab.offer(network), swarm: { clusterId, overlayMtu: mtu } },
    checks: alive.length > 0 ? swarmChecks(settings, alive, built, isPublished) : [],
  };
}

/**
 * Creates a swarm of all hosts. The first hosts in the list become the managers. The swarm has no
 * `owner`, because all environments on these hosts share the swarm, and so its nodes' labels too.
 */
const createSwarm = (
  lab: Lab,
  { managers, pool }: Settings,
  { guardPorts }: SharedResources,
  hosts: readonly SuppliedHost[],
): SwarmCluster =>
  new SwarmCluster(
    "swarm",
    {
      nodes: hosts.map(({ name, address, ssh: host }, index) => ({
        nodeName: name,
        address,
        host,
        role: index < managers ? "manager" : "worker",
        ...(index === 0 && { labels: STORE_LABELS }),
      })),
      pools: [pool],
      poolPrefix: POOL_PREFIX,
      guardPorts,
    },
    { parent: lab },
  );

/**
 * The swarm resources that the hit counter's services depend on. `engine` is the Docker engine of
 * the host that runs redis, and is undefined if all hosts are marked `gone`.
 */
interface RunningSwarm {
  readonly hosts: readonly SuppliedHost[];
  readonly first: SuppliedHost;
  readonly engine: ContainerHost | undefined;
  readonly clusterId: SwarmCluster["clusterId"];
  readonly network: Network;
  readonly isPublished: boolean;
}

/**
 * Creates the hit counter as two swarm services: redis, pinned to one swarm node by the node label
 * `store`, and a web front end with one task on each host. Each host publishes the port of its
 * local front-end task.
 */
function hitCounter(
  lab: Lab,
  { port, environment }: Settings,
  shared: SharedResources,
  place: RunningSwarm,
): void {
  const { hosts, first, engine, clusterId, network, isPublished } = place;
  const names = shared.swarmCounter;
  const alive = hosts.filter(isAlive);
  const variables = Object.fromEntries(
    Object.entries(environment).map(([name, value]) => [name, settingInput(shared, value)]),
  );
  const common = {
    manager: first.ssh,
    clusterId,
    networks: [network.networkName],
    labels: lab.labels,
  };
  const hits =
    engine &&
    new docker.Volume(
      TUTORIAL_COUNTER.volume,
      { name: names.volume, labels: labelList(lab.labels) },
      // Ignore changes to the labels of the redis volume, because Pulumi would replace the volume
      // and the hit count would be lost.
      { parent: lab, deleteBeforeReplace: true, ignoreChanges: ["labels"], ...engine.options },
    );
  const store = new SwarmService(
    TUTORIAL_COUNTER.redis,
    {
      ...common,
      serviceName: names.redis,
      image: shared.imageOn("redis", first),
      replicas: 1,
      constraints: [`node.labels.store==${STORE_LABELS.store}`],
      dataNode: first.name,
      command: [...REDIS.command],
      healthcheck: REDIS.healthcheck,
      capabilities: [...REDIS.capabilities],
      // Put the volume's labels in the redis service's mount too. When the host that ran redis is
      // lost, redis may start on the next host and create the volume there before Pulumi does.
      volume: { name: hits?.name ?? names.volume, path: REDIS.data, labels: lab.labels },
    },
    { parent: lab },
  );
  new SwarmService(
    TUTORIAL_COUNTER.web,
    {
      ...common,
      serviceName: names.web,
      image: shared.imageOnAll("web", hosts),
      replicas: Math.max(alive.length, 1),
      maxPerNode: 1,
      publish: isPublished ? [{ address: EVERY_ADDRESS, port, containerPort: WEB.port }] : [],
      environment: { ...variables, REDIS_HOST: names.redis },
      healthcheck: WEB.healthcheck,
    },
    { parent: lab, dependsOn: store },
  );
  if (alive.length === 0) return;
  const networks = [network.name, GWBRIDGE];
  lab.record(
    containerPart({
      name: names.redis,
      image: "redis",
      networks,
      listens: REDIS.port,
      on: first.name,
    }),
  );
  for (const { name: on } of alive) {
    lab.record(
      containerPart({ name: names.web, image: "web", networks, listens: WEB.port, on }),
      ...(isPublished ? [publishPart(EVERY_ADDRESS, port, names.web, WEB.port, on)] : []),
    );
  }
}
