import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { Host } from "../host/machines/host.ts";
import { optionsOnHost } from "../host/optionsOnHost.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { componentOptions } from "../internal/pulumi/childOptions.ts";
import { labelInputs, withFingerprint } from "../internal/pulumi/labels.ts";
import { declareNetwork, NETWORK_TYPE } from "./docker/declareNetwork.ts";
import { networkOutputs } from "./docker/outputs.ts";
import { poolProblem, poolsOf } from "./docker/pools.ts";

export interface BridgeNetworkArgs {
  /**
   * The host whose engine gets the network. The package declares one connection for each host, which
   * waits for that host's {@link DockerEngine}.
   * @default - the engine of the component's provider
   */
  readonly host?: Host;
  /** The network's name on the engine, as `docker network ls` shows it. */
  readonly networkName: pulumi.Input<string>;
  /**
   * IPv4 subnet of the network in CIDR notation, for example `172.20.8.0/24`. The subnet must not
   * overlap the subnet of another network.
   * @default - the engine chooses a free subnet, and containers then cannot have fixed addresses
   */
  readonly subnet?: pulumi.Input<string>;
  /**
   * IPv4 address of the bridge, the containers' default gateway.
   * @default - the first host address of the subnet
   */
  readonly gateway?: pulumi.Input<string>;
  /**
   * IPv4 range within the subnet from which the engine allocates addresses. Addresses outside this
   * range stay free for containers that set a fixed `address`.
   * @default - the subnet
   */
  readonly ipRange?: pulumi.Input<string>;
  /**
   * IPv6 subnet of the network, in addition to the IPv4 subnet, for example `fd00:1::/64`. The
   * bridge gets the first host address of the IPv6 subnet.
   * @default - none: IPv4 only
   */
  readonly ipv6?: pulumi.Input<string>;
  /**
   * True if containers on the network can reach only each other and the host, not outside networks.
   * @default false
   */
  readonly internal?: pulumi.Input<boolean>;
  /**
   * Options of the bridge driver, such as `com.docker.network.driver.mtu`
   * (docker-network-create(1)).
   * @default - the engine's default options
   */
  readonly options?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Labels of the network.
   * @default - none
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Inputs of the Docker network, for the keys of a Compose file that no argument expresses.
   * @internal
   */
  readonly providerInputs?: docker.NetworkArgs;
}

/**
 * The driver option that turns IPv6 off. Without this option, an engine that enables IPv6 on new
 * networks (`default-network-opts`) would add an IPv6 subnet, and after a refresh Pulumi would
 * replace the network to remove that subnet.
 */
const IPV4_ONLY = { "com.docker.network.enable_ipv6": "false" };

/**
 * A user-defined bridge network, like `docker network create -d bridge`. Containers on the network
 * reach each other by address, and by name through the engine's embedded DNS server. The containers
 * reach outside networks through NAT (docker-network-create(1)).
 *
 * All outputs are known once the network exists.
 *
 * @example
 * ```ts
 * import { BridgeNetwork } from "dockernet";
 *
 * const network = new BridgeNetwork("net", { networkName: "my-net", subnet: "172.30.5.0/24" });
 * export const { gateway } = network; // 172.30.5.1
 * ```
 */
export class BridgeNetwork extends pulumi.ComponentResource {
  /** The network's id on the engine. */
  readonly networkId: pulumi.Output<string>;
  /** The network's name, to pass to a container. */
  readonly networkName: pulumi.Output<string>;
  /** IPv4 subnet of the network. */
  readonly subnet: pulumi.Output<string>;
  /** IPv4 address of the bridge. */
  readonly gateway: pulumi.Output<string>;

  constructor(name: string, args: BridgeNetworkArgs, opts?: pulumi.ComponentResourceOptions) {
    const placed = optionsOnHost(args.host, opts);
    super("dockernet:index:BridgeNetwork", name, {}, componentOptions(placed, [], NETWORK_TYPE));
    const { subnet, gateway, ipRange, ipv6, options, providerInputs } = args;
    const hasIpv6 = ipv6 !== undefined || providerInputs?.ipv6 === true;
    const misread = providerInputs ? [options, providerInputs] : [options];
    const pools = checked(this, { subnet, gateway, ipRange, ipv6 }, poolProblem).apply(poolsOf);

    const network = declareNetwork(
      this,
      name,
      {
        name: args.networkName,
        driver: "bridge",
        // Always send true or false, because the Docker provider does not notice when the
        // `internal` input is removed.
        internal: pulumi.output(args.internal).apply(Boolean),
        ...(hasIpv6 && { ipv6: true }),
        ipamConfigs: pools,
        options: pulumi
          .output(options)
          .apply((given) => ({ ...(!hasIpv6 && IPV4_ONLY), ...given })),
        labels: labelInputs(withFingerprint(args.labels, misread)),
        ...providerInputs,
      },
      placed,
      providerInputs ? ["options", "ipamConfigs"] : ["options"],
    );

    const outputs = networkOutputs(
      network,
      args.networkName,
      subnet === undefined ? network.ipamConfigs : pools,
    );
    this.networkId = outputs.networkId;
    this.networkName = outputs.networkName;
    this.subnet = outputs.subnet;
    this.gateway = outputs.gateway;
    this.registerOutputs(outputs);
  }
}
