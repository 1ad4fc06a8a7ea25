import { oldCleanUpProblems, pinnedPathsOf } from "../compat/index.ts";
import {
  containerNames,
  networkKeysOf,
  publishedPortsOf,
  runningServices,
} from "../model/services.ts";
import type { ComposeModel, Service } from "../model/types.ts";
import { type Project, throwIfComposeProblems } from "../read/readProject.ts";
import { acrossHostsProblems } from "./acrossHosts.ts";
import type { History } from "./history.ts";
import { duplicateProblems, holdingsOf } from "./holdings.ts";
import { bindProblems, normalizeHostPaths, planBinds } from "./hostPaths.ts";
import { lifeOf } from "./life.ts";
import { planCopies, secretsDigestOf } from "./mountedFiles.ts";
import { containerResource, hostSuffix } from "./resourceNames.ts";
import { planStores } from "./stores.ts";
import type {
  ComposeHostPaths,
  ComposePlan,
  PlannedNetwork,
  PlannedPort,
  PlannedService,
  PlannedSite,
  Site,
} from "./types.ts";

/**
 * Computes the plan of a Compose project, without contacting an engine. Throws a ComposeError if
 * the services cannot run at the sites that `siteOf` gives them.
 */
export function planProject(
  project: Project,
  siteOf: (service: string) => Site,
  hostPaths: ComposeHostPaths,
  history: History,
): ComposePlan {
  const { model } = project;
  const paths = normalizeHostPaths(hostPaths);
  const { hostFolder } = paths;
  const pinnedPaths = pinnedPathsOf(project, siteOf, history);

  const services = runningServices(model).map(([name, declared]): PlannedService => {
    const site = siteOf(name);
    const binds = planBinds(project, name, site, { hostFolder, pinnedPaths });
    const containers = containerNames(model, name, declared).map((container, replica) => ({
      name: container,
      resource: containerResource(name, replica, site.host),
    }));
    const secretsDigest = secretsDigestOf(project, name, binds);
    return {
      name,
      declared,
      site,
      life: lifeOf(model, name),
      containers,
      ports: planPorts(declared),
      binds,
      stores: planStores(model, declared, binds),
      secretsDigest,
    };
  });
  throwIfComposeProblems(services.flatMap((each) => bindProblems(project, each, hostFolder)));

  const networks = planNetworks(model, services);
  const sitesByHost = new Map(services.map(({ site }) => [site.host, site]));
  const sites = [...sitesByHost.values()].map((site): PlannedSite => {
    const siteServices = services.filter((service) => service.site.host === site.host);
    const siteNetworks = networks.filter(({ hosts }) => hosts.includes(site.host));
    return {
      ...site,
      services: siteServices,
      networks: siteNetworks,
      holdings: holdingsOf(model, siteServices, siteNetworks),
      copies: planCopies(project.folder, siteServices, paths),
    };
  });
  throwIfComposeProblems(sites.flatMap(({ holdings }) => duplicateProblems(holdings)));
  const plan = { project, hostFolder, pinnedPaths, services, networks, sites };
  throwIfComposeProblems(acrossHostsProblems(plan));
  throwIfComposeProblems(oldCleanUpProblems(plan, siteOf, history));
  return plan;
}

const planPorts = (service: Service): PlannedPort[] =>
  publishedPortsOf(service).map(({ host_ip, published, target, protocol }) => ({
    address: host_ip,
    hostPort: Number(published ?? 0),
    containerPort: target,
    protocol: protocol === "udp" ? "udp" : "tcp",
  }));

function planNetworks(model: ComposeModel, services: readonly PlannedService[]): PlannedNetwork[] {
  const keys = new Set(services.flatMap(({ declared }) => networkKeysOf(declared)));
  return [...keys].map((key): PlannedNetwork => {
    const members = services.filter(({ declared }) => networkKeysOf(declared).includes(key));
    const hosts = [...new Set(members.map(({ site }) => site.host))];
    const declared = model.networks?.[key] ?? { name: key };
    const network = { key, declared, hosts, name: declared.name, resource: key };
    if (declared.external) return { ...network, driver: "external" };
    // An overlay gets a name of its own, because Pulumi creates the overlay before it deletes the
    // bridge that the overlay replaces.
    if (hosts.length > 1)
      return { ...network, driver: "overlay", name: `${declared.name}-overlay` };
    return { ...network, driver: "bridge", resource: `${key}${hostSuffix(hosts[0])}` };
  });
}
