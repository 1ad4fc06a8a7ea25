import * as pulumi from "@pulumi/pulumi";
import { engineOf } from "../host/engine/engine.ts";
import type { Host } from "../host/machines/host.ts";
import { optionsOnHost } from "../host/optionsOnHost.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { labelInputs } from "../internal/pulumi/labels.ts";
import { possibleUrns, refusal, valueIfKnown } from "../internal/pulumi/sdk.ts";
import { recordedChild } from "../internal/state/fromSdk.ts";
import { interfaceNameProblem } from "../internal/util/kernelNames.ts";
import { declareNetwork, NETWORK_TYPE } from "./docker/declareNetwork.ts";
import { networkOutputs } from "./docker/outputs.ts";
import { poolProblem, poolsOf } from "./docker/pools.ts";

/** The supported modes of a macvlan interface (ip-link(8), macvlan). */
const MODES = ["bridge", "private", "vepa"] as const;

export interface MacvlanNetworkArgs {
  /**
   * The host whose engine gets the network. The package declares one connection for each host, which
   * waits for that host's {@link DockerEngine}.
   * @default - the engine of the component's provider
   */
  readonly host?: Host;
  /** The network's name on the engine, as `docker network ls` shows it. */
  readonly networkName: pulumi.Input<string>;
  /**
   * Name of the interface that connects the engine's host to the LAN, at most 15 bytes (IFNAMSIZ in
   * netdevice(7)). The interface must exist. Older engines refuse an interface that another macvlan
   * network uses.
   */
  readonly parent: pulumi.Input<string>;
  /**
   * IPv4 subnet of the LAN in CIDR notation, for example `192.168.1.0/24`. The subnet must not
   * overlap the subnet of another network.
   */
  readonly subnet: pulumi.Input<string>;
  /**
   * IPv4 address of the LAN's router, which is the containers' default gateway. The engine does not
   * assign this address to any interface.
   * @default - the first host address of the subnet
   */
  readonly gateway?: pulumi.Input<string>;
  /**
   * IPv4 range within the subnet from which the engine allocates addresses. Choose a range without
   * the addresses of other machines and without the LAN's DHCP pool, because the engine does not
   * know that those addresses are taken.
   * @default - the subnet, but only for a network that exists already
   */
  readonly ipRange?: pulumi.Input<string>;
  /**
   * How the containers of this network reach each other: `bridge`, directly; `vepa`, through a
   * switch that sends frames back to the port that they came from; `private`, not at all.
   * @default "bridge"
   */
  readonly mode?: pulumi.Input<"bridge" | "vepa" | "private">;
  /**
   * Labels of the network.
   * @default - none
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

/**
 * A macvlan network, like `docker network create -d macvlan -o parent=INTERFACE`. Each container on
 * the network is directly on the LAN of the parent interface, with its own MAC address and without
 * a Docker bridge, NAT or published ports. The host and the containers cannot reach each other
 * through the parent interface.
 *
 * All outputs are known once the network exists. If `parent` is an output of the resource that
 * creates the interface, replacing that resource also replaces the network.
 *
 * @example
 * ```ts
 * import { MacvlanNetwork } from "dockernet";
 *
 * new MacvlanNetwork("lan", { networkName: "lan", parent: "eth0", subnet: "192.168.1.0/24", ipRange: "192.168.1.192/27" });
 * ```
 */
export class MacvlanNetwork extends pulumi.ComponentResource {
  /** The network's id on the engine. */
  readonly networkId: pulumi.Output<string>;
  /** The network's name, to pass to a container. */
  readonly networkName: pulumi.Output<string>;
  /** IPv4 subnet of the network. */
  readonly subnet: pulumi.Output<string>;
  /** IPv4 address of the LAN's router. */
  readonly gateway: pulumi.Output<string>;

  constructor(name: string, args: MacvlanNetworkArgs, opts?: pulumi.ComponentResourceOptions) {
    const placed = optionsOnHost(args.host, opts);
    super("dockernet:index:MacvlanNetwork", name, {}, componentOptions(placed, [], NETWORK_TYPE));
    const { ipRange, mode = "bridge" } = args;
    const parent = checked(this, args.parent, interfaceNameProblem);
    const pools = checked(
      this,
      { subnet: args.subnet, gateway: args.gateway, ipRange },
      poolProblem,
    ).apply(poolsOf);

    const networkName =
      ipRange === undefined
        ? gated(args.networkName, refuseNewNetwork(this, args.networkName))
        : args.networkName;
    const network = declareNetwork(
      this,
      name,
      {
        name: networkName,
        driver: "macvlan",
        options: { parent, macvlan_mode: checked(this, mode, modeProblem) },
        ipamConfigs: pools,
        labels: labelInputs(args.labels),
      },
      placed,
    );

    const outputs = networkOutputs(network, args.networkName, pools);
    this.networkId = outputs.networkId;
    this.networkName = outputs.networkName;
    this.subnet = outputs.subnet;
    this.gateway = outputs.gateway;
    this.registerOutputs(outputs);
  }
}

/** Throws unless the network exists already, because a range would replace an existing network. */
async function refuseNewNetwork(
  component: pulumi.Resource,
  networkName: pulumi.Input<string>,
): Promise<void> {
  if (await recordedChild(await possibleUrns(component), NETWORK_TYPE)) return;
  // The program may import the network, or adopt it through an alias.
  const [engine, name] = await Promise.all([engineOf(component), valueIfKnown(networkName)]);
  const networks = await engine?.networks().catch(() => []);
  if (networks?.some(({ Name }) => Name === name)) return;
  const problem =
    "without ipRange, containers would get addresses that other machines of the LAN may have. " +
    "Set ipRange to a part of the subnet that neither those machines nor the DHCP server use";
  throw refusal(problem, component);
}

const modeProblem = (mode: string): string | undefined =>
  MODES.some((each) => each === mode)
    ? undefined
    : `expected one of ${MODES.join(", ")}, got ${JSON.stringify(mode)}`;
