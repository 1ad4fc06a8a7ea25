import { ClusterStoreEngine } from "../../../components/cluster-store-engine/ClusterStoreEngine.ts";
import { lastHostAddress } from "../../../components/lib/cidr.ts";
import { appendToChain, engineChainKey } from "../../../components/lib/pulumi/dependencyChain.ts";
import { GWBRIDGE } from "../../../components/lib/util/dockerNames.ts";
import { ownerOf } from "../../../components/lib/util/identity.ts";
import { OverlayNetwork } from "../../../components/overlay-network/OverlayNetwork.ts";
import { DEMO, OUTSIDER, overlayContainer } from "../../checks/overlay.ts";
import type { LabOutputs } from "../../checks/schema.ts";
import { ENGINE, type Lab, TINY } from "../../environment/lab.ts";
import { containerHost, isAlive } from "../../environment/labHosts.ts";
import type { SharedResources } from "../../environment/shared.ts";
import { MOST_HOSTS } from "../../settings/fields.ts";
import {
  clusterStorePart,
  etcdClusterParts,
  overlayNetworkParts,
} from "../../topology/ofComponents.ts";
import { clusterOf } from "../etcd/build.ts";
import type { LabSettings } from "../index.ts";
import { overlayChecks } from "./checks.ts";

/** Row 9 of the tutorial: one network across hosts, whose engines keep it in an etcd cluster. */
export function buildOverlay(
  lab: Lab,
  settings: LabSettings["overlay"],
  shared: SharedResources,
): LabOutputs {
  const { network: subnet, mtu, listen } = settings;
  const owner = ownerOf(shared.identity);
  const inLab = { parent: lab };

  // The hosts: the user's own, or practice nodes. Each gets a member of etcd.
  const hosts = shared.hosts();
  const { etcd, members } = clusterOf(lab, settings, shared);

  // The engines: each keeps its networks in the member on its own host.
  const { token: clusterToken, caCertificate, clientCertificate, clientKey } = etcd;
  const engines = hosts.map(({ name, address, ssh: host }) => {
    const endpoint = etcd.clientUrls.apply((urls) => urls[name] ?? "");
    const { store } = new ClusterStoreEngine(
      name,
      {
        host,
        address,
        listen,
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

  // The network: one engine creates it, and the others find it in etcd.
  const demo = new OverlayNetwork(
    DEMO,
    { networkName: DEMO, subnet, mtu, engines, clusterToken, labels: lab.labels },
    inLab,
  );
  const network = { name: DEMO, networkName: demo.networkName, beside: GWBRIDGE };
  // Static, because engines keep sending an address's packets to a lost host. Taken from the top of
  // the subnet, because Docker allocates from the bottom.
  const addressAt = (number: number) => lastHostAddress(subnet, number + 1);

  // The containers: test12 on the first host, test13 on the second, and so on.
  const places = hosts.flatMap((host) => {
    const tiny = shared.imageOn("tiny", host);
    return isAlive(host)
      ? { ...containerHost(lab, host, tiny, demo.networkName), number: host.number }
      : [];
  });
  const containers = places.map((place) => {
    const name = overlayContainer(place.number);
    lab.container(
      name,
      { ...TINY, hostname: name, network, address: addressAt(place.number) },
      place,
    );
    return { container: name, on: place.on };
  });
  // A container outside the network, which must not reach them.
  const [first] = places;
  if (first) lab.container(OUTSIDER, { ...TINY, network: ENGINE.bridge }, first);

  // Other labs on these hosts wait for the network, whose scripts may restart the engines.
  for (const { ssh } of hosts) appendToChain(engineChainKey(ssh), demo);

  const alive = hosts.filter(isAlive);
  lab.record(
    ...etcdClusterParts(members),
    clusterStorePart(members),
    ...overlayNetworkParts(DEMO, subnet, alive),
  );
  return {
    urls: {},
    overlay: lab.offer(network, (index) => addressAt(MOST_HOSTS + index)),
    checks: overlayChecks(members, containers, OUTSIDER),
    quorum: etcd.quorum,
  };
}
