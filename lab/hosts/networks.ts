import * as z from "zod";
import { InspectedNetwork } from "../../components/internal/index.ts";
import { readJson } from "./readJson.ts";

export interface Network {
  readonly id: string;
  readonly name: string;
  readonly driver: string;
  /**
   * The network's scope: `local` for a single host, `global` for an overlay network in a cluster
   * store, or `swarm` for an overlay network in a swarm.
   */
  readonly scope: string;
  /** The network's IPv4 subnets. IPv6 subnets are left out. */
  readonly subnets: readonly string[];
  /**
   * The network's IPv4 gateway, which is the address of its bridge. Undefined if the network has no
   * gateway or the engine does not report the gateway.
   */
  readonly gateway: string | undefined;
  /**
   * The name of the network's bridge interface on the host. Meaningful only if the driver is
   * `bridge`.
   */
  readonly bridge: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The network's driver options, such as `com.docker.network.bridge.enable_icc`. */
  readonly options: Readonly<Record<string, string>>;
  /**
   * True if the network was created with `--internal`, so its containers have no outbound access.
   */
  readonly internal: boolean;
}

export const readNetworks = (json: string): Network[] =>
  readJson(z.array(InspectedNetwork), json, "docker network inspect").map(
    ({ Id, Name, Driver, Scope, IPAM, Options, Internal, Labels }) => {
      const blocks = (IPAM.Config ?? []).filter(({ Subnet }) => !Subnet.includes(":"));
      return {
        id: Id,
        name: Name,
        driver: Driver,
        scope: Scope,
        subnets: blocks.map(({ Subnet }) => Subnet),
        gateway: blocks.find(({ Gateway }) => Gateway !== undefined)?.Gateway,
        bridge: Options?.["com.docker.network.bridge.name"] ?? `br-${Id.slice(0, 12)}`,
        labels: Labels ?? {},
        options: Options ?? {},
        internal: Internal,
      };
    },
  );

export const keepsContainersApart = ({ options }: Network): boolean =>
  options["com.docker.network.bridge.enable_icc"] === "false";
