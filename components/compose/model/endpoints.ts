import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { nonEmptyOrUndefined } from "../../internal/util/lists.ts";
import { withoutUndefined } from "../../internal/util/objects.ts";
import { runningServices } from "./services.ts";
import type { ComposeModel, Service } from "./types.ts";

// The names and addresses that a Compose service has on its networks.

type EndpointInputs = Omit<pulumi.Unwrap<docker.types.input.ContainerNetworksAdvanced>, "name">;

/** Returns the provider's inputs for the service `name` on the network `key`. */
export function endpointInputs(model: ComposeModel, name: string, key: string): EndpointInputs {
  const service = model.services[name] ?? {};
  const endpoint = service.networks?.[key] ?? {};
  const options = { ...endpoint.driver_opts };
  if (endpoint.interface_name)
    options["com.docker.network.endpoint.ifname"] = endpoint.interface_name;
  return withoutUndefined({
    aliases: aliasesOf(model, name, key),
    ipv4Address: endpoint.ipv4_address,
    ipv6Address: ipv6AddressOf(model, service, key),
    linkLocalIps: endpoint.link_local_ips,
    driverOpts: nonEmptyOrUndefined(Object.entries(options).map((option) => option.join("="))),
    gwPriority: endpoint.gw_priority,
  });
}

/** Returns undefined if the network has IPv6 off, which many files decide with a variable. */
export function ipv6AddressOf(
  model: ComposeModel,
  service: Service,
  key: string,
): string | undefined {
  const { enable_ipv6, external } = model.networks?.[key] ?? {};
  return enable_ipv6 || external ? service.networks?.[key]?.ipv6_address : undefined;
}

/** Returns the entries of `links` or `external_links` that give their target another name. */
export const renamingLinks = (links: readonly string[] = []): { target: string; alias: string }[] =>
  links.flatMap((link) => {
    const [target = "", alias = target] = link.split(":");
    return alias === target ? [] : { target, alias };
  });

/**
 * Returns the names of the service `name` on the network `key`. The provider has no links, so the
 * alias of a link becomes an alias of the link's target.
 */
export function aliasesOf(model: ComposeModel, name: string, key: string): string[] {
  const ofLinks = membersOf(model, key)
    .flatMap(([, { links }]) => renamingLinks(links))
    .filter(({ target }) => target === name)
    .map(({ alias }) => alias);
  const declared = model.services[name]?.networks?.[key]?.aliases ?? [];
  return [...new Set([name, ...declared, ...ofLinks])];
}

export const membersOf = (model: ComposeModel, key: string): [string, Service][] =>
  runningServices(model).filter(([, { networks = {} }]) => Object.hasOwn(networks, key));

/** The provider cannot expose a port without publishing the port. */
export const exposeWarnings = (model: ComposeModel): string[] =>
  runningServices(model).flatMap(([name, { expose = [], labels = {} }]) => {
    const keys = Object.keys(labels).filter((key) => key.startsWith("traefik."));
    const isRouted = keys.length > 0 && labels["traefik.enable"] !== "false";
    const namesPort = keys.some((key) => /\.(port|url)$/i.test(key));
    if (expose.length === 0 || !isRouted || namesPort) return [];
    const port = Math.min(...expose.map((entry) => Number.parseInt(entry, 10)));
    return (
      `services.${name}.expose: Traefik sees only the ports that the image exposes. Add the label ` +
      `traefik.http.services.${name}-${model.name}.loadbalancer.server.port=${port}`
    );
  });
