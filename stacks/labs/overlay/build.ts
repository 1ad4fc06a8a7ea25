import { appendToChain, engineChainKey } from "../../../components/host/index.ts";
import { ClusterStoreEngine, OverlayNetwork } from "../../../components/index.ts";
import { GWBRIDGE, lastHostAddress, ownerOf } from "../../../components/internal/index.ts";
import { DEMO, OUTSIDER, overlayContainer } from "../../checks/overlayNames.ts";
import type { LabOutputs } from "../../checks/schema.ts";
import { BUILT_IN_NETWORKS, type Lab, TINY } from "../../environment/lab.ts";
import { containerHost, isAlive } from "../../environment/labHosts.ts";
import type { SharedResources } from "../../environment/shared.ts";
import {
  clusterStorePart,
  etcdClusterParts,
  overlayNetworkParts,
} from "../../topology/ofComponents.ts";
import { MAX_HOSTS } from "../../values/fields.ts";
import { createEtcdCluster } from "../etcd/build.ts";
import type { LabSettings } from "../index.ts";
import { overlayChecks } from "./checks.ts";

/**
 * Builds row 9 of the tutorial: an overlay network across all hosts, whose Docker engines store the
 * network's state in an etcd cluster.
 */
export function buildOverlay(
  lab: Lab,
  settings: LabSettings["overlay"],
  shared: SharedResources,
): LabOutputs {
  const { network: subnet, mtu, listen } = settings;
  const owner = ownerOf(shared.identity);
  const inLab = { parent: lab };

  // Run one etcd member on each host. The hosts are either the user's hosts or practice nodes.
  const hosts = shared.hosts();
  const { etcd, members, outputs } = createEtcdCluster(lab, settings, shared);

  // Configure each Docker engine to use the etcd member on the same host as its cluster store.
  const { token: clusterToken, caCertificate, clientCertificate, clientKey } = etcd;
  const peers = members.map(({ address }) => address);
  const engines = hosts.map(({ name, address, ssh: host }) => {
    const endpoint = etcd.clientUrls.apply((urls) => urls[shared.nameOnHosts(name)] ?? "");
    const { store } = new ClusterStoreEngine(
      name,
      {
        host,
        address,
        listen,
        guardPorts: shared.guardPorts,
        peers,
        owner,
        endpoint,
        clusterToken,
        caCertificate,
        clientCertificate,
        clientKey,
      },
      inLab,
    );
    return { host, address, store };
  });

  // One engine creates the overlay network, and the other engines read the network from etcd.
  const networkName = shared.nameOnHosts(DEMO);
  const demo = new OverlayNetwork(
    networkName,
    { networkName, subnet, mtu, engines, clusterToken, labels: lab.labels },
    inLab,
  );
  const network = { name: networkName, networkName: demo.networkName, beside: GWBRIDGE };
  // Containers get static addresses, because after a host is lost the engines keep sending packets
  // for its containers' addresses to that host, so the addresses must not be reused elsewhere. The
  // addresses come from the top of the subnet, because Docker allocates from the bottom.
  const addressAt = (number: number) => lastHostAddress(subnet, number + 1);

  // Run one container on the overlay network on each host, named as in the tutorial: test12 on the
  // first host, test13 on the second, and so on.
  const places = hosts.flatMap((host) => {
    const tiny = shared.imageOn("tiny", host);
    if (!isAlive(host)) return [];
    return { ...containerHost(lab, host, tiny, demo.networkName), number: host.number };
  });
  const containers = places.map((place) => {
    const base = overlayContainer(place.number);
    const address = addressAt(place.number);
    const { name } = lab.container(base, { ...TINY, hostname: base, network, address }, place);
    return { base, place: { container: name, on: place.on } };
  });
  // Add a container outside the overlay network, to check that it cannot reach the overlay
  // containers.
  const [first] = places;
  if (first) lab.container(OUTSIDER, { ...TINY, network: BUILT_IN_NETWORKS.bridge }, first);

  // Make other labs on these hosts wait for the overlay network, because the network's scripts may
  // restart the Docker engines.
  for (const { ssh } of hosts) appendToChain(engineChainKey(ssh), demo);

  const outsider = shared.nameOnHosts(OUTSIDER);
  const alive = hosts.filter(isAlive);
  lab.record(
    ...etcdClusterParts(members),
    clusterStorePart(members),
    ...overlayNetworkParts(networkName, subnet, alive),
  );
  return {
    ...outputs,
    overlay: lab.offer(network, (index) => addressAt(MAX_HOSTS + index)),
    checks: overlayChecks(members, { network: networkName, containers, outsider }),
  };
}
