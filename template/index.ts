import * as pulumi from "@pulumi/pulumi";
import { BridgeNetwork, HitCounter, packagedImage, ServiceImage } from "dockernet";

const config = new pulumi.Config();
const port = config.requireNumber("port");
const name = `${pulumi.getProject()}-${pulumi.getStack()}`;

const { networkName: network } = new BridgeNetwork("net", {
  networkName: name,
  subnet: config.require("subnet"),
});
const redis = new ServiceImage("redis", { source: { reference: "redis:7.2-alpine" } }).imageId;
const web = new ServiceImage("web", { source: packagedImage("web") }).imageId;
// A renamed stack keeps the name of its volume in this setting.
const volume = config.get("hitsNamesVolume") ?? name;
const names = { redis: `${name}-redis`, web: `${name}-web`, volume };
const counter = new HitCounter("hits", {
  network,
  images: { redis, web },
  names,
  publish: { port },
});

/** The hit counter's URL. Pulumi resolves this output only after the web application responds. */
export const url = counter.web.containerName.apply(() => `http://127.0.0.1:${port}/`);
