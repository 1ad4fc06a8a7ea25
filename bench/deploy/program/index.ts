import { readFileSync } from "node:fs";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { RemoteEngine } from "../../../components/host/RemoteEngine.ts";
import type { Host } from "../../dockerOverSsh.ts";
import type { Application } from "../deploy.ts";

const config = new pulumi.Config();
const { address, hostKey, keyFile } = config.requireObject<Host>("host");
const privateKey = pulumi.secret(readFileSync(keyFile, "utf8"));
const connection = { host: address, hostKey, privateKey };
const { options } = new RemoteEngine("host", { host: { kind: "ssh", connection, keyFile } });
const file = config.require("file");

if (config.require("kind") === "ComposeProject") {
  // The plain provider must not pay for loading the component.
  const { ComposeProject } = await import("../../../components/compose/ComposeProject.ts");
  new ComposeProject("shop", { files: [file] }, options);
} else {
  const application: Application = JSON.parse(readFileSync(file, "utf8"));
  const network = new docker.Network("network", { name: application.name }, options);
  for (const [name, service] of Object.entries(application.services)) {
    const inputs = {
      name: `${application.name}-${name}-1`,
      image: service.image,
      command: service.command,
      init: service.init,
      envs: service.environment,
      networkMode: "bridge",
      networksAdvanced: [{ name: network.name, aliases: [name] }],
      ports: service.ports?.map(({ host_ip, published, target }) => ({
        ip: host_ip,
        external: published,
        internal: target,
      })),
    };
    new docker.Container(name, inputs, { ...options, deleteBeforeReplace: true });
  }
}
