import {
  ClusterStoreEngine,
  Container,
  EtcdCluster,
  ImageCopy,
  OverlayNetwork,
  RemoteEngine,
} from "../components/index.ts";
import { twoHosts } from "./shared/hosts.ts";
import { labImage } from "./shared/images.ts";

const hosts = twoHosts("10.98.7.0/24");
const members = hosts.map(({ name, address, host }) => ({ memberName: name, address, host }));
const { clientUrls, token: clusterToken } = new EtcdCluster("etcd", { members, tls: false });

const peers = hosts.map(({ address }) => address);
const engines = hosts.map(({ name, address, host }) => {
  const endpoint = clientUrls.apply((urls) => urls[name] ?? "");
  return {
    host,
    address,
    store: new ClusterStoreEngine(name, { host, address, peers, endpoint, clusterToken }).store,
  };
});
const net = new OverlayNetwork("net", {
  networkName: "net",
  subnet: "10.20.0.0/24",
  engines,
  clusterToken,
});

const tiny = labImage("tiny");
for (const { name, host } of hosts) {
  const { imageId: image } = new ImageCopy(name, { image: tiny, host });
  const { options } = new RemoteEngine(name, { host });
  const capabilities = ["NET_RAW"]; // for BusyBox's ping
  new Container(
    `on-${name}`,
    { containerName: `on-${name}`, image, network: net.networkName, capabilities },
    options,
  );
}
