import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { ComposeProject } from "../../components/compose/ComposeProject.ts";
import { Container } from "../../components/container/Container.ts";
import { labelList } from "../../components/internal/pulumi/labels.ts";
import { BridgeNetwork } from "../../components/network/BridgeNetwork.ts";
import { EndpointRelease } from "../../components/overlay/EndpointRelease.ts";
import { BENCH_LABEL, COMMAND } from "../sleeper.ts";

const config = new pulumi.Config();
const id = config.require("id");
const name = `bench-${id}`;
const labels = { [BENCH_LABEL]: id };

const image = config.require("image");
const command = [...COMMAND];
const names = Array.from(
  { length: config.requireNumber("size") },
  (_, index) => `${name}-${index + 1}`,
);

const declareNetwork = () =>
  new BridgeNetwork("network", { networkName: name, subnet: config.require("subnet"), labels })
    .networkName;

const kind = config.require("kind");
if (kind === "ComposeProject") {
  new ComposeProject(name, { files: [config.require("file")] });
} else if (kind === "Container") {
  const network = declareNetwork();
  for (const containerName of names)
    new Container(containerName, { containerName, image, command, network, labels });
} else {
  const network = declareNetwork();
  const inputs = {
    image,
    command,
    networkMode: "bridge",
    networksAdvanced: [{ name: network }],
    labels: labelList(labels),
  };
  const containers = names.map((name) => new docker.Container(name, { name, ...inputs }));
  new EndpointRelease("release", { network, label: `${BENCH_LABEL}=${id}`, containers });
}
