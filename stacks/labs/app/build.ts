import type * as pulumi from "@pulumi/pulumi";
import { ComposeProject } from "../../../components/compose/ComposeProject.ts";
import type { ComposeSite, Placement } from "../../../components/compose/sites.ts";
import { composeSubnetsOf } from "../../../components/compose/subnets.ts";
import { ImageCopy } from "../../../components/image-copy/ImageCopy.ts";
import { digest } from "../../../components/lib/util/digest.ts";
import { ownerLabels } from "../../../components/lib/util/identity.ts";
import type { LabOutputs } from "../../checks/schema.ts";
import type { Directions } from "../../environment/directions.ts";
import type { Lab } from "../../environment/lab.ts";
import { ProbeImageRecord } from "../../environment/probeImages.ts";
import type { SharedResources } from "../../environment/shared.ts";
import { LOCAL } from "../../settings/fields.ts";
import type { HostName } from "../../topology/parts.ts";
import type { LabSettings } from "../index.ts";
import { checksOfContainer, checksOfExpectation, checksOfPages } from "./checks.ts";
import { type Expectation, expectationsIn, expectedPagesIn } from "./expectations.ts";
import { type AppContainer, appContainers, appParts } from "./topology.ts";

/**
 * Builds the lab `app`, which runs the user's Compose project. A Compose network whose services run
 * on several hosts becomes an overlay network, which the lab `swarm` provides.
 */
export function buildApp(
  lab: Lab,
  settings: LabSettings["app"],
  shared: SharedResources,
): LabOutputs {
  const plan = shared.application;
  if (!plan) throw new Error("the Compose project has not been planned");
  const sites = new Map(plan.sites.map(({ host }) => [host, composeSite(lab, shared, host)]));
  const placement: Placement = {
    plan,
    siteOn(host) {
      const site = sites.get(host);
      if (!site) throw new Error(`the plan has no service on ${host}`);
      return site;
    },
    overlay(name, { name: networkName, declared: network }, opts) {
      if (!shared.overlay?.addNetwork)
        throw new Error("only the lab swarm supplies further overlays");
      const args = {
        subnet: composeSubnetsOf(network).subnet,
        internal: network.internal,
        labels: { ...network.labels, ...ownerLabels(shared.identity, "app") },
      };
      return shared.overlay.addNetwork(name, { ...args, networkName }, opts);
    },
  };
  new ComposeProject(
    "app",
    { files: settings.files, placement },
    { parent: lab, dependsOn: shared.reservation },
  );

  const containers = appContainers(plan);
  const hostNamed = (on: HostName) => shared.hosts().filter(({ name }) => name === on);
  lab.record(...appParts(containers, plan.networks, hostNamed));

  const expectations = expectationsIn(settings.expect);
  declareProbeImages(lab, shared, expectations, containers);
  const addressOfHost = (on: HostName) => hostNamed(on)[0]?.address;
  const checks = [
    ...containers.flatMap(checksOfContainer),
    ...expectations.flatMap((each) =>
      checksOfExpectation(each, plan.project.model, containers, addressOfHost),
    ),
    ...checksOfPages(expectedPagesIn(settings.expect), containers),
  ];
  return { ...directionsToAll(containers, shared), checks };
}

/**
 * Provides the image for the temporary containers that test the connections listed in the setting
 * `app.expect`, on every host that runs a service named in that setting.
 */
function declareProbeImages(
  lab: Lab,
  shared: SharedResources,
  expectations: readonly Expectation[],
  containers: readonly AppContainer[],
): void {
  if (expectations.length === 0) return;
  const services = expectations.flatMap(({ from, to }) => [from, to]);
  const hosts = containers
    .filter(({ serviceName }) => services.includes(serviceName))
    .map(({ on }) => on);
  const images = Object.fromEntries(
    hosts.map((on) => [on ?? LOCAL, shared.siteOf(on).image("tiny")]),
  );
  new ProbeImageRecord("probe-images", images, { parent: lab });
}

function composeSite(lab: Lab, shared: SharedResources, on: HostName): ComposeSite {
  const site = shared.siteOf(on);
  const ssh = site.host.kind === "ssh" ? site.host : undefined;
  const copyImage = (
    name: string,
    image: pulumi.Output<string>,
    opts: pulumi.ComponentResourceOptions,
  ) => {
    if (!ssh) return image;
    // An image that is copied to a practice node needs no repository name: all practice nodes use
    // the same type of Docker image store, so the image id is enough to find the copy.
    const repository = ssh.resource ? undefined : `app-${digest(name)}`;
    return new ImageCopy(name, { image, host: ssh, repository }, opts).imageId;
  };
  return {
    ssh,
    options: site.engine(),
    publishAddress: site.publishAddress,
    labels: { ...lab.labels, ...site.labels },
    ...(ssh && shared.copiesImages && { copyImage }),
  };
}

/**
 * Well-known ports of SSH, mail, DNS, MQTT, databases and message queues. A browser cannot open
 * these ports, so they get no URL in the outputs.
 */
const NOT_HTTP = [22, 25, 53, 1433, 1883, 3306, 5432, 5672, 6379, 9092, 11_211, 27_017];

function directionsToAll(containers: readonly AppContainer[], shared: SharedResources): Directions {
  const all = containers.flatMap(({ name, serviceName, on, ports }) => {
    const pages = ports.filter(
      ({ protocol, containerPort }) => protocol === "tcp" && !NOT_HTTP.includes(containerPort),
    );
    return pages.map(({ address, hostPort, containerPort }): Directions => {
      const label =
        pages.length === 1 ? `app-${serviceName}` : `app-${serviceName}-${containerPort}`;
      if (hostPort > 0) return shared.directionsTo(label, on, hostPort, address);
      const where = on === undefined ? "" : ` on ${on}`;
      return {
        urls: {},
        notes: [
          `${label}: the engine chooses the port. Run docker port ${name} ${containerPort}${where}`,
        ],
      };
    });
  });
  return {
    urls: Object.assign({}, ...all.map(({ urls }) => urls)),
    notes: all.flatMap(({ notes = [] }) => notes),
  };
}
