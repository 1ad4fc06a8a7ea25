import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { HostScript } from "../host-script/HostScript.ts";
import { childOptions } from "../lib/childOptions.ts";
import { labelList } from "../lib/labels.ts";
import { isOnOtherEngine } from "../lib/otherEngine.ts";
import { ownLabels } from "../lib/ownLabels.ts";

export interface DataVolumeArgs {
  readonly volumeName: pulumi.Input<string>;
  /** The container that mounts it. */
  readonly containerName: pulumi.Input<string>;
  readonly labels: pulumi.Input<Record<string, pulumi.Input<string>>> | undefined;
}

/**
 * The volume of a component. The engine would reuse an existing volume, which a destroy would then delete, so a script
 * refuses that first. `opts` are the component's.
 */
export function dataVolume(
  parent: pulumi.ComponentResource,
  name: string,
  { volumeName, containerName, labels: given = {} }: DataVolumeArgs,
  opts: pulumi.ComponentResourceOptions | undefined,
): docker.Volume {
  const labels = pulumi.all([ownLabels(), pulumi.output(given)]).apply(([own, more]) => ({ ...own, ...more }));
  const OWNER = labels.apply((all) => `${all["dockernet.project"]}/${all["dockernet.stack"]}`);
  const free = {
    script: new URL("free.sh", import.meta.url),
    variables: { NAME: volumeName, CONTAINER: containerName, OWNER },
    identity: ["NAME"],
  };
  const dependsOn = isOnOtherEngine(parent)
    ? []
    : [new HostScript(`${name}-free`, free, childOptions(opts, { parent })).command];
  return new docker.Volume(
    name,
    { name: volumeName, labels: labels.apply(labelList) },
    // With other labels it would be a new one, without the data.
    childOptions(opts, { parent, dependsOn, deleteBeforeReplace: true, ignoreChanges: ["labels"] }),
  );
}
