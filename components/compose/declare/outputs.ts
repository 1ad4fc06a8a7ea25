import * as pulumi from "@pulumi/pulumi";
import type { Container } from "../../container/Container.ts";
import type { ConnectedPlan, Connection } from "../connect/types.ts";
import { mayBeHttp } from "../model/services.ts";
import type { PlannedPort } from "../plan/types.ts";

/** A container of a Compose project. */
export interface ComposeContainer {
  /** The container's id; it changes when the container is recreated. */
  readonly containerId: string;
  /** The container's name on the engine, such as `shop-web-1`. */
  readonly containerName: string;
  /**
   * The container's IPv4 address on its first network, by `priority` and then by name. Empty if the
   * container has no network of its own.
   */
  readonly address: string;
  /**
   * The host port of each published port, keyed by container port and protocol, such as `80/tcp`.
   */
  readonly hostPorts: Record<string, number>;
  /** The name of the container's host in `hosts`. Empty for a project without `hosts`. */
  readonly host: string;
  /**
   * A URL for each published TCP port, except for the well-known ports of databases and the like. A
   * URL with 127.0.0.1 works only on the container's host.
   */
  readonly urls: string[];
}

type Outputs = { [Key in keyof ComposeContainer]: pulumi.Input<ComposeContainer[Key]> };

export function containerOutputs(
  { plan, connectionTo }: ConnectedPlan,
  byService: ReadonlyMap<string, ReadonlyMap<string, Container>>,
) {
  const services: Record<string, Outputs> = {};
  const containers: Record<string, Outputs> = {};
  for (const { name: service, site, ports } of plan.services) {
    for (const [name, container] of byService.get(service) ?? []) {
      const { containerId, containerName, address, hostPorts } = container;
      const urls = urlsOf(container, ports.filter(mayBeHttp), connectionTo(site.host));
      const host = site.host ?? "";
      containers[name] = { containerId, containerName, address, hostPorts, host, urls };
      if (!Object.hasOwn(services, service)) services[service] = containers[name];
    }
  }
  return { services, containers };
}

/** Returns the address in the URL of a port that is published on `listener`. */
export const addressForVisitors = (listener: string, hostAddress: string): string =>
  ["0.0.0.0", "::"].includes(listener) ? hostAddress : listener;

function urlsOf(
  { hostPorts }: Container,
  ports: readonly PlannedPort[],
  { publishAddress, address }: Connection,
): pulumi.Input<string[]> {
  if (ports.length === 0) return [];
  return pulumi.output({ hostPorts, publishAddress, address }).apply((known) =>
    ports.map(({ address: listener = known.publishAddress, hostPort, containerPort }) => {
      const host = addressForVisitors(listener, known.address);
      const scheme = [443, 8443].includes(containerPort) ? "https" : "http";
      const port = hostPort || known.hostPorts[`${containerPort}/tcp`];
      return `${scheme}://${host.includes(":") ? `[${host}]` : host}:${port}/`;
    }),
  );
}
