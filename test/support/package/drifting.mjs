// A program that has only the package, with the names of the labs namespaces, links and overlay. Its settings are in its environment.
import * as dockernet from "dockernet";

const { PREFIX, SUBNET, LINKS_SUBNET, KEY_FILE, SOURCES } = process.env;
const image = (name) =>
  new dockernet.ServiceImage(name, { source: JSON.parse(SOURCES)[name] }).imageId;
const [node, tiny] = [image("node"), image("tiny")];
const pinging = { capabilities: ["NET_RAW"], stayUpSec: 0 };

const ends = [1, 2].map((number) => ({
  namespace: new dockernet.NetworkNamespace(`test${number}`, {
    namespace: `${PREFIX}test${number}`,
  }).namespace,
  interface: `veth-test${number}`,
  address: `10.63.255.${number}/24`,
}));
new dockernet.VethPair("veth-test", { ends });

const container = (name, args, options) =>
  new dockernet.Container(
    name,
    { ...pinging, containerName: PREFIX + name, hostname: name, image: tiny, ...args },
    options,
  );
const { containerId: target } = container("test7", { network: "bridge" });
new dockernet.LinkedContainer("test8", {
  containerName: `${PREFIX}test8`,
  image: tiny,
  target,
  alias: "test7",
});
const links = new dockernet.BridgeNetwork("links", {
  networkName: `${PREFIX}links-net`,
  subnet: LINKS_SUBNET,
});
for (const name of ["peer7", "peer8"]) container(name, { network: links.networkName });

const { networkName: lan } = new dockernet.BridgeNetwork("lan", {
  networkName: `${PREFIX}lan`,
  subnet: SUBNET,
});
const userKey = new dockernet.SshKey("user-key", { file: KEY_FILE });
const hosts = [1, 2].map((number) => {
  const [name, address] = [`docker-node${number}`, SUBNET.replace("0/24", `14${number}`)];
  const args = { containerName: PREFIX + name, image: node, network: lan, address, userKey };
  return { name, address, host: new dockernet.PracticeNode(name, args).host };
});
const members = hosts.map(({ name, address, host }) => ({ memberName: name, address, host }));
const { clientUrls, token: clusterToken } = new dockernet.EtcdCluster("etcd", {
  members,
  tls: false,
});
const peers = hosts.map(({ address }) => address);
const engines = hosts.map(({ name, address, host }) => {
  const endpoint = clientUrls.apply((urls) => urls[name]);
  return {
    host,
    address,
    store: new dockernet.ClusterStoreEngine(name, { host, address, peers, endpoint, clusterToken })
      .store,
  };
});
const demo = new dockernet.OverlayNetwork("demo", {
  networkName: "demo",
  subnet: "10.10.0.0/24",
  engines,
  clusterToken,
});
for (const [index, { name, host }] of hosts.entries()) {
  const { imageId } = new dockernet.ImageCopy(`tiny-${name}`, { image: tiny, host });
  const { options } = new dockernet.RemoteEngine(name, { host });
  const own = `test${12 + index}`;
  container(
    own,
    {
      containerName: own,
      image: imageId,
      network: demo.networkName,
      address: `10.10.0.${250 + index}`,
    },
    options,
  );
}
