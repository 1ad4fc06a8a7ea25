import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { unprotected, volumesAtStake } from "./container/adoption.ts";
import { engineOf } from "./lib/engine.ts";
import { recordedChild } from "./lib/recorded.ts";
import { declaredLater, possibleUrns } from "./lib/sdk.ts";
import { veto } from "./lib/veto.ts";

/** The network of a component. Two networks cannot have the same subnet or name, so a replacement deletes the old one first. */
export function declareNetwork(
  component: pulumi.ComponentResource,
  name: string,
  args: docker.NetworkArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Output<docker.Network> {
  const network = declaredLater(component, async () => {
    const refusal = await networkVeto(component);
    return new docker.Network(name, args, { ...opts, parent: component, deleteBeforeReplace: true, ...refusal });
  });
  return pulumi.output(network);
}

/** Its replacement would remove its containers before any step of theirs has recorded their volumes. */
async function networkVeto(component: pulumi.Resource): Promise<pulumi.CustomResourceOptions> {
  const containers = await unprotected();
  const network = await recordedChild(await possibleUrns(component), "docker:index/network:Network");
  const engine = network && containers.length > 0 && (await engineOf(component));
  return engine ? veto(network.urn, await volumesAtStake(engine, containers)) : {};
}
