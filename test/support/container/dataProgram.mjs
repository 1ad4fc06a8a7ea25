// A user's program whose resources plan.json describes, each kind by its resource names.
import { readFileSync } from "node:fs";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import * as dockernet from "dockernet";

const plan = JSON.parse(readFileSync("plan.json", "utf8"));
const each = (kind, declare) =>
  Object.fromEntries(
    Object.entries(plan[kind] ?? {}).map(([name, { opts, ...args }]) => [
      name,
      declare(name, args, opts),
    ]),
  );
const hosts = each("hosts", (name, host) => ({ ...host, name }));

if (plan.loggedError) pulumi.log.error(plan.loggedError);

// A volume may come before the first component, and before an await.
const volumes = each("volumes", (name, args, opts) => new docker.Volume(name, args, opts));
await new Promise((resolve) => setTimeout(resolve, 100));

each("containers", (name, { host, managedVolume, ...args }, opts) => {
  const volume = managedVolume && { volume: { name: volumes[managedVolume].name, path: "/data" } };
  const common = { containerName: name, image: plan.image, network: "none", stayUpSec: 0 };
  return new dockernet.Container(name, { ...common, ...args, ...volume, host: hosts[host] }, opts);
});
each("counters", (name, args, opts) => {
  const { networkName: network } = new dockernet.BridgeNetwork("net", plan.network);
  const images = each(
    "images",
    (image, source) => new dockernet.ServiceImage(image, { source }).imageId,
  );
  return new dockernet.HitCounter(name, { network, images, ...args }, opts);
});
const cluster = plan.services && new dockernet.SwarmCluster("swarm", { hosts });
each("services", (name, args) => {
  const common = { serviceName: name, image: plan.image, cluster, stayUpSec: 1, replicas: 1 };
  return new dockernet.SwarmService(name, { ...common, ...args });
});
each("projects", (name, args) => new dockernet.ComposeProject(name, { hosts, host: "a", ...args }));
each("clusters", (name, { prefix = "", ...args }) => {
  const members = Object.entries(hosts).map(([key, host]) => [prefix + key, host]);
  return new dockernet.EtcdCluster(name, { hosts: Object.fromEntries(members), ...args });
});
