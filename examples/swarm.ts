import { ImageCopy, SwarmCluster, SwarmNetwork, SwarmService } from "../components/index.ts";
import { twoHosts } from "./shared/hosts.ts";
import { labImage } from "./shared/images.ts";

const [one, two] = twoHosts("10.98.9.0/24", "node13");
const { clusterId } = new SwarmCluster("swarm", {
  nodes: [
    { nodeName: one.name, address: one.address, host: one.host, role: "manager" },
    { nodeName: two.name, address: two.address, host: two.host, role: "worker" },
  ],
});
const swarm = { manager: one.host, clusterId };
const { networkName } = new SwarmNetwork("net", {
  ...swarm,
  networkName: "net",
  subnet: "10.20.0.0/24",
});

const tiny = labImage("tiny");
const onOne = new ImageCopy(one.name, { image: tiny, host: one.host });
const onTwo = new ImageCopy(two.name, { image: tiny, host: two.host });
const tasks = { image: onOne.imageId, replicas: 2, networks: [networkName] };
new SwarmService("idle", { ...swarm, serviceName: "idle", ...tasks }, { dependsOn: onTwo });
