import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { gated, gatedExceptInPreview } from "../../internal/pulumi/gated.ts";
import type { Pool } from "./pools.ts";

/**
 * The outputs of a network component, known once the network exists. A preview already knows the
 * values that the program passed as arguments.
 */
export interface NetworkOutputs {
  readonly networkId: pulumi.Output<string>;
  readonly networkName: pulumi.Output<string>;
  readonly subnet: pulumi.Output<string>;
  readonly gateway: pulumi.Output<string>;
}

/**
 * Returns the outputs of a network component. `pools` are the network's subnets, either given by
 * the program or chosen by the engine.
 */
export function networkOutputs(
  { id, urn }: Pick<docker.Network, "id" | "urn">,
  name: pulumi.Input<string>,
  pools: pulumi.Input<pulumi.Input<Pool>[] | undefined>,
): NetworkOutputs {
  const ipv4 = pulumi
    .output(pools)
    .apply((all = []) => all.find(({ subnet }) => !subnet?.includes(":")));
  // Each output depends on the network's URN, so that the network is a dependency of the output
  // during a preview too. Otherwise the update's dependencies would not match a plan from
  // `pulumi preview --save-plan`.
  const onceCreated = (value: pulumi.Input<string>) => gatedExceptInPreview(gated(value, urn), id);
  return {
    networkId: id,
    networkName: onceCreated(name),
    subnet: onceCreated(ipv4.apply((pool) => pool?.subnet ?? "")),
    gateway: onceCreated(ipv4.apply((pool) => pool?.gateway ?? "")),
  };
}
