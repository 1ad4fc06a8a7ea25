import type * as pulumi from "@pulumi/pulumi";
import { AddressReservation } from "../../components/address-reservation/AddressReservation.ts";
import { DockerEngine } from "../../components/docker-engine/DockerEngine.ts";
import type { Host } from "../../components/host-script/HostScript.ts";
import { ownerOf } from "../../components/lib/util/identity.ts";
import { hostEngine, peersOf } from "../settings/hostNeeds.ts";
import { publishAddressOn, usesThisHost } from "../settings/placement.ts";
import { reservationsOn } from "../settings/reservations.ts";
import type { Config } from "../settings/resolved.ts";
import { archiveInput } from "../settings/secrets.ts";
import type { HostName } from "../topology/parts.ts";
import { ownLabHost } from "./labHosts.ts";
import { hostInterfaces } from "./unlabelled.ts";

/** What comes before all labs. */
export interface Prerequisites {
  /** The engines on the user's hosts, by the names of the hosts. */
  readonly engines: ReadonlyMap<string, DockerEngine>;
  /**
   * A lab depends on each of these directly, so that it is deleted before those that leave in the
   * same update.
   */
  readonly resources: pulumi.Resource[];
}

/**
 * Installs missing engines on the user's hosts, and refuses names, subnets and ports that are taken
 * there or on this host.
 */
export function prepare(config: Config, after: pulumi.Resource[]): Prerequisites {
  const engines = new Map<string, DockerEngine>();
  const onHosts = config.hosts.map(ownLabHost).flatMap(({ name, ssh: host }) => {
    // A host that is gone may have had labs that are now elsewhere. Its scripts must stay, or
    // Pulumi would delete them there.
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
    const reserves = host.gone || reservationsOn(config, name).names.length > 0;
    return reserves
      ? [...installed, reserve(config, name, host, [...after, ...installed])]
      : installed;
  });
  const before = [...after, ...onHosts];
  const here = usesThisHost(config)
    ? [reserve(config, undefined, { kind: "local" }, before)]
    : after;
  return { engines, resources: [...here, ...onHosts] };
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
