import type * as pulumi from "@pulumi/pulumi";
import { AddressReservation } from "../../components/forLabs.ts";
import { DockerEngine, type Host } from "../../components/index.ts";
import { ownerOf } from "../../components/internal/index.ts";
import { hostEngine, peersOf } from "../settings/hostNeeds.ts";
import { publishAddressOn, usesWorkstation } from "../settings/placement.ts";
import { reservationsOn } from "../settings/reservations.ts";
import type { Config } from "../settings/resolved.ts";
import type { HostName } from "../topology/parts.ts";
import { archiveInput } from "../values/secrets.ts";
import { ownLabHost } from "./labHosts.ts";
import { hostInterfaces } from "./unlabelled.ts";

/** The resources that must exist before any lab is built. */
export interface Prerequisites {
  /** The `DockerEngine` resource of each of the user's hosts, by host name. */
  readonly engines: ReadonlyMap<string, DockerEngine>;
  /**
   * The resources that install Docker on the hosts and that reserve the environment's names,
   * subnets and ports. Every lab depends on each of these resources directly, so that when one
   * update removes both a lab and a prerequisite, Pulumi deletes the lab first.
   */
  readonly resources: pulumi.Resource[];
}

/**
 * Declares the resources that install Docker on the user's hosts where needed, and that reject
 * names, subnets and ports already in use on those hosts or on the workstation.
 */
export function declarePrerequisites(config: Config, after: pulumi.Resource[]): Prerequisites {
  const engines = new Map<string, DockerEngine>();
  const onHosts = config.hosts.map(ownLabHost).flatMap(({ name, ssh: host }) => {
    // A host marked `gone` (permanently lost) may have run labs that have since moved elsewhere.
    // Keep declaring the host's Docker installation and reservation resources, or Pulumi would try
    // to run their delete scripts on the lost host.
    const source = hostEngine(config, name) ?? (host.gone ? {} : undefined);
    const archive = source?.archive && archiveInput(config, source.archive);
    const args = {
      host,
      ...source,
      archive,
      peers: peersOf(config, name),
      owner: ownerOf(config.identity),
    };
    const engine = source && new DockerEngine(`engine-${name}`, args, { dependsOn: after });
    if (engine) engines.set(name, engine);
    const installed = engine ? [engine] : [];
    const needsReservation = host.gone || reservationsOn(config, name).names.length > 0;
    if (!needsReservation) return installed;
    return [...installed, reserve(config, name, host, [...after, ...installed])];
  });
  const before = [...after, ...onHosts];
  const onWorkstation = usesWorkstation(config)
    ? [reserve(config, undefined, { kind: "local" }, before)]
    : after;
  return { engines, resources: [...onWorkstation, ...onHosts] };
}

function reserve(
  config: Config,
  on: HostName,
  host: Host,
  dependsOn: pulumi.Resource[],
): AddressReservation {
  const { identity } = config;
  const { subnets, ports, names } = reservationsOn(config, on);
  return new AddressReservation(
    on === undefined ? "addresses" : `names-${on}`,
    {
      host,
      identity,
      subnets: subnets.map(({ value }) => value),
      ports: ports.map(({ value }) => `${publishAddressOn(config, on)}:${value}`),
      settings: [...subnets, ...ports].map(({ setting, value }) => `${setting} ${value}`),
      interfaces: hostInterfaces(identity),
      names: [...names],
    },
    { dependsOn },
  );
}
