import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { gated, gatedExceptInPreview } from "../lib/pulumi/gated.ts";
import type { Pool } from "./pools.ts";

/**
 * Outputs of a component that is a network, known once the network exists. A preview knows those
 * that the program has given.
 */
export interface NetworkOutputs {
  readonly networkId: pulumi.Output<string>;
  readonly networkName: pulumi.Output<string>;
  readonly subnet: pulumi.Output<string>;
  readonly gateway: pulumi.Output<string>;
}

/** `pools` are the network's subnets: those of the program, or the engine's choice. */
export function networkOutputs(
  { id, urn }: Pick<docker.Network, "id" | "urn">,
  name: pulumi.Input<string>,
  pools: pulumi.Input<pulumi.Input<Pool>[] | undefined>,
): NetworkOutputs {
  const ipv4 = pulumi
    .output(pools)
    .apply((all = []) => all.find(({ subnet }) => !subnet?.includes(":")));
  // The URN makes the network a dependency in a preview too. Without that, an update would not
  // match its plan.
  const onceCreated = (value: pulumi.Input<string>) => gatedExceptInPreview(gated(value, urn), id);
  return {
    networkId: id,
    networkName: onceCreated(name),
    subnet: onceCreated(ipv4.apply((pool) => pool?.subnet ?? "")),
    gateway: onceCreated(ipv4.apply((pool) => pool?.gateway ?? "")),
  };
}
