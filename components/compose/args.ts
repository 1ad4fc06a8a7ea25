import type * as pulumi from "@pulumi/pulumi";
import type { SshHost } from "../host/machines/host.ts";
import type { RemoteEngine } from "../host/RemoteEngine.ts";
import type { ComposeHostPaths } from "./plan/types.ts";
import type { ComposeSource } from "./read/readProject.ts";

/** An entry of `expect`: either `from` with `reaches` or `blocked`, or `http`. */
export interface ComposeExpectation {
  /**
   * The service that connects.
   * @default - none, as for `http`
   */
  readonly from?: string;
  /**
   * The TCP port that `from` must reach: `SERVICE:PORT`, or an address or DNS name with a port.
   * @default - none
   */
  readonly reaches?: string;
  /**
   * The TCP port that `from` must not reach: `SERVICE:PORT`, or an address with a port.
   * @default - none
   */
  readonly blocked?: string;
  /**
   * `SERVICE:PORT` whose published port must answer an HTTP GET. PORT is the container's port.
   * @default - none
   */
  readonly http?: string;
  /**
   * The path of the request.
   * @default "/"
   */
  readonly path?: string;
  /**
   * The status of the response.
   * @default 200
   */
  readonly status?: number;
  /**
   * A text that the response's body must contain.
   * @default - any body passes
   */
  readonly text?: string;
}

export interface ComposeProjectArgs extends ComposeSource, ComposeHostPaths {
  /**
   * Values for `${NAME}` in the Compose files, which override the shell and `envFiles`. A secret
   * stays secret, and may be used in `environment`, `command`, `entrypoint`, `healthcheck.test`,
   * secrets and configs. A value that a preview does not know may also be used in `image`, `labels`
   * and `extra_hosts`. Any other use of such a value is refused.
   * @default - none
   */
  readonly variables?: Readonly<Record<string, pulumi.Input<string>>>;
  /**
   * The host address to listen on for published ports that have no address in the Compose file.
   * Docker Compose listens on all addresses; set `0.0.0.0` to get that behaviour.
   * @default "127.0.0.1"
   */
  readonly publishAddress?: pulumi.Input<string>;
  /**
   * Seconds that `up` waits for each service to become ready, even if its health check has used up
   * its retries. A running job has no limit. A change replaces no container.
   * @default - 60, plus the start period and the retries of the service's health check
   */
  readonly healthTimeoutSec?: number;
  /**
   * Which service must reach which port, which must not, and which pages must answer. A failed
   * expectation fails `up`, and undoes nothing (docs/guides/expectations.md).
   * @default - none
   */
  readonly expect?: readonly ComposeExpectation[];
  /**
   * The name or id of an image with BusyBox that each engine has, for the temporary containers that
   * probe connections and overlays, and try a host before a replacement. Docker Desktop needs this
   * argument.
   * @default - the containers borrow the programs of the engine's host
   */
  readonly probeImage?: pulumi.Input<string>;
  /**
   * Further labels for the project's containers and networks.
   * @default - none
   */
  readonly labels?: Readonly<Record<string, string>>;
  /**
   * The hosts that may run services, by name. A network with services on several hosts is an
   * overlay, so those hosts must be in one swarm, and one host of this map must be a manager.
   * @default - all services run on the engine of the component's provider
   */
  readonly hosts?: Readonly<Record<string, SshHost>>;
  /**
   * The name of the host for the services that `placement` does not list.
   * @default - the only entry of `hosts`
   */
  readonly host?: string;
  /**
   * The name of a host for each service that does not run on `host`.
   * @default - none
   */
  readonly placement?: Readonly<Record<string, string>>;
  /**
   * The program's own connections to engines of `hosts`, by the host's name.
   * @default - the project declares a {@link RemoteEngine} for each host that runs a service
   */
  readonly engines?: Readonly<Record<string, RemoteEngine>>;
  /**
   * True to pull and build images on the engine of the component's provider, and to copy the images
   * to `hosts`.
   * @default false
   */
  readonly copyImages?: boolean;
  /**
   * {@link SwarmCluster.clusterId}, if this program declares the swarm. The overlays then wait for
   * the swarm, and are replaced with the swarm.
   * @default - a manager among `hosts` is asked
   */
  readonly clusterId?: pulumi.Input<string>;
  /**
   * MTU of the path between the hosts, as for a {@link SwarmNetwork}.
   * @default - measured when an overlay is created
   */
  readonly overlayMtu?: pulumi.Input<number>;
  /**
   * The program that reads the Compose files, and its first arguments.
   * @default - `docker compose` or `docker-compose`
   */
  readonly composeCommand?: readonly string[];
}
