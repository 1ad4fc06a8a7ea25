import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { foreseen } from "./gated.ts";
import type { Pool } from "./networkPools.ts";

/** Outputs of a component that is a network, known once the network exists. A preview knows those that the program has given. */
export interface NetworkOutputs {
  readonly networkId: pulumi.Output<string>;
  readonly networkName: pulumi.Output<string>;
  readonly subnet: pulumi.Output<string>;
  readonly gateway: pulumi.Output<string>;
}

/** `pools` are the network's subnets: those of the program, or the engine's choice. */
export function networkOutputs(
  { id }: Pick<docker.Network, "id">,
  name: pulumi.Input<string>,
  pools: pulumi.Input<pulumi.Input<Pool>[] | undefined>,
): NetworkOutputs {
  const ipv4 = pulumi.output(pools).apply((all = []) => all.find(({ subnet }) => !subnet?.includes(":")));
  return {
    networkId: id,
    networkName: foreseen(name, id),
    subnet: foreseen(
      ipv4.apply((pool) => pool?.subnet ?? ""),
      id,
    ),
    gateway: foreseen(
      ipv4.apply((pool) => pool?.gateway ?? ""),
      id,
    ),
  };
}
