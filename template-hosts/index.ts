import * as pulumi from "@pulumi/pulumi";
import { ComposeProject, DockerEngine, type SshHost, SwarmCluster } from "dockernet";

const config = new pulumi.Config();
const user = config.require("user");

const sshHost = (name: string): SshHost => ({
  kind: "ssh",
  connection: {
    host: config.require(`${name}Address`),
    hostKey: config.require(`${name}HostKey`),
    user,
  },
  sudo: user !== "root",
});
const hosts = { node1: sshHost("node1"), node2: sshHost("node2") };

// Stacks with the same hosts share the engines and the swarm.
const engines = Object.entries(hosts).map(([name, host]) => new DockerEngine(name, { host }));
const nodes = Object.entries(hosts).map(([nodeName, host]) => {
  const role = nodeName === "node1" ? "manager" : "worker";
  return { nodeName, host, role, address: host.connection.host } as const;
});
const swarm = new SwarmCluster("swarm", { nodes }, { dependsOn: engines });

const app = new ComposeProject(
  "app",
  {
    files: ["compose.yaml"],
    projectName: `${pulumi.getProject()}-${pulumi.getStack()}`.toLowerCase(),
    variables: { PORT: config.require("port"), DB_PASSWORD: config.requireSecret("dbPassword") },
    publishAddress: "0.0.0.0",
    hosts,
    host: "node1",
    placement: { db: "node2" },
  },
  { dependsOn: swarm },
);

export const { services } = app;
export const url = services.apply(({ proxy }) => proxy?.urls[0]);
