import * as pulumi from "@pulumi/pulumi";
import {
  type Expectation,
  expectationsIn,
  expectedPagesIn,
  mayBeHttp,
} from "../../../components/compose/index.ts";
import { ComposeProject, type ComposeProjectArgs } from "../../../components/index.ts";
import { ownerLabels } from "../../../components/internal/index.ts";
import type { LabOutputs } from "../../checks/schema.ts";
import type { Directions } from "../../environment/directions.ts";
import type { Lab } from "../../environment/lab.ts";
import { ProbeImageRecord } from "../../environment/probeImages.ts";
import type { SharedResources } from "../../environment/shared.ts";
import type { HostName } from "../../topology/parts.ts";
import { LOCAL } from "../../values/fields.ts";
import type { LabSettings } from "../index.ts";
import { checksOfContainer, checksOfExpectation, checksOfPages } from "./checks.ts";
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
  const args = {
    ...settings,
    ...plan.source,
    ...hostArgs(settings, shared),
    variables: Object.fromEntries(
      Object.entries(settings.variables).map(([name, value]) => [
        name,
        plan.secretVariables.includes(name) ? pulumi.secret(value) : value,
      ]),
    ),
    // `lab verify` runs the lab's expectations, as checks.
    expect: undefined,
    labels: ownerLabels(shared.identity, "app"),
  };
  new ComposeProject("app", args, { parent: lab, dependsOn: shared.reservation });

  const containers = appContainers(plan);
  const hostNamed = (on: HostName) => shared.hosts().filter(({ name }) => name === on);
  lab.record(...appParts(containers, plan.networks, hostNamed));

  const expectations = expectationsIn(settings.expect);
  declareProbeImages(lab, shared, expectations, containers);
  const checks = [
    ...containers.flatMap(checksOfContainer),
    ...expectations.flatMap((each) => checksOfExpectation(each, plan.project.model, containers)),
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

function hostArgs(
  { host }: LabSettings["app"],
  shared: SharedResources,
): Partial<ComposeProjectArgs> {
  if (host === LOCAL)
    return { host: undefined, placement: {}, publishAddress: shared.publishAddress };
  const used = shared.application?.sites.map((site) => shared.siteOf(site.host)) ?? [];
  return {
    hosts: Object.fromEntries(shared.hosts().map(({ name, ssh }) => [name, ssh])),
    engines: Object.fromEntries(used.map(({ on, remoteEngine }) => [on, remoteEngine?.()])),
    publishAddress: shared.siteOf(host).publishAddress,
    copyImages: shared.copiesImages,
    ...shared.overlay?.swarm,
  };
}

function directionsToAll(containers: readonly AppContainer[], shared: SharedResources): Directions {
  const all = containers.flatMap(({ name, serviceName, on, ports }) => {
    const pages = ports.filter(mayBeHttp);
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
