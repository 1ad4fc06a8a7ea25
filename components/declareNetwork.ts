import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { networkVeto } from "./container/adoption.ts";
import { declaredLater } from "./lib/sdk.ts";

/** The network of a component. Two networks cannot have the same subnet or name, so a replacement deletes the old one first. */
export function declareNetwork(
  component: pulumi.ComponentResource,
  name: string,
  args: docker.NetworkArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Output<docker.Network> {
  const network = declaredLater(component, async () => {
    const veto = await networkVeto(component);
    return new docker.Network(name, args, { ...opts, parent: component, deleteBeforeReplace: true, ...veto });
  });
  return pulumi.output(network);
}
