import * as pulumi from "@pulumi/pulumi";
import { ComposeProject, DockerEngine, type SshHost, SwarmCluster } from "dockernet";

const config = new pulumi.Config();
const user = config.require("user");

const sshHost = (name: string): SshHost => ({
  kind: "ssh",
  // The host stays the same machine when it gets a new SSH address.
  identity: name,
  connection: {
    host: config.require(`${name}Address`),
    hostKey: config.require(`${name}HostKey`),
    user,
  },
  sudo: user !== "root",
});
const hosts = { node1: sshHost("node1"), node2: sshHost("node2") };

// Stacks with the same hosts share the engines and the swarm.
for (const [name, host] of Object.entries(hosts)) new DockerEngine(name, { host });
const nodes = Object.entries(hosts).map(([nodeName, host]) => {
  const role = nodeName === "node1" ? "manager" : "worker";
  const address = config.get(`${nodeName}PrivateAddress`) || host.connection.host;
  return { nodeName, host, role, address } as const;
});
// An overlay hides the machines in its subnet, so this range must be unused in your own networks.
const pools = ["10.61.0.0/16"];
const swarm = new SwarmCluster("swarm", { nodes, pools });

// Compose allows fewer characters in a name than Pulumi does.
const words = `${pulumi.getProject()}-${pulumi.getStack()}`.toLowerCase().match(/[a-z0-9]+/g);
const app = new ComposeProject(
  "app",
  {
    files: ["compose.yaml"],
    // The volumes are named after the project, so a renamed stack keeps its name in this setting.
    projectName: config.get("appProjectName") ?? words?.join("-"),
    variables: { PORT: config.require("port"), DB_PASSWORD: config.requireSecret("dbPassword") },
    hosts,
    host: "node1",
    placement: { db: "node2" },
    expect: [
      { http: "proxy:80" },
      { from: "web", reaches: "db:5432" },
      { from: "proxy", blocked: "db:5432" },
    ],
  },
  { dependsOn: swarm },
);

export const { services } = app;
export const url = services.apply(({ proxy }) => proxy?.urls[0]);
