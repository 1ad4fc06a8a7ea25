import { local } from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { engineOf } from "../engine-access/engine.ts";
import { dockerProviderOf, providerHosts } from "../engine-access/engineShell.ts";
import { previewableOnNewVm } from "../host-access/vm.ts";
import { HostScript } from "../host-script/HostScript.ts";
import { childOptions } from "../lib/pulumi/childOptions.ts";
import { commandOptions, ensureCommandProvider } from "../lib/pulumi/commandProvider.ts";
import { withoutDependencies } from "../lib/pulumi/gated.ts";
import { labelList } from "../lib/pulumi/labels.ts";
import { isOnOtherEngine } from "../lib/pulumi/otherEngine.ts";
import { ownLabels } from "../lib/pulumi/ownLabels.ts";
import { assignments, LOCAL_PREAMBLE, readScriptWithoutComments } from "../shell/scriptText.ts";

const FREE = new URL("free.sh", import.meta.url);

export interface DataVolumeArgs {
  readonly volumeName: pulumi.Input<string>;
  /** The name of the container that mounts the volume. */
  readonly containerName: pulumi.Input<string>;
  readonly labels: pulumi.Input<Record<string, pulumi.Input<string>>> | undefined;
}

/**
 * Declares the data volume of a component. The engine would silently reuse an existing volume of
 * the same name, and a destroy would then delete that volume, so a script first refuses a volume of
 * another owner. `opts` are the component's resource options.
 */
export function dataVolume(
  parent: pulumi.ComponentResource,
  name: string,
  { volumeName, containerName, labels: given = {} }: DataVolumeArgs,
  opts: pulumi.ComponentResourceOptions | undefined,
): docker.Volume {
  const labels = pulumi
    .all([ownLabels(), pulumi.output(given)])
    .apply(([own, more]) => ({ ...own, ...more }));
  const OWNER = labels.apply((all) => `${all["dockernet.project"]}/${all["dockernet.stack"]}`);
  const variables = { NAME: volumeName, CONTAINER: containerName, OWNER };
  const options = childOptions(opts, { parent });
  const isElsewhere = isOnOtherEngine(parent);
  if (isElsewhere) ensureCommandProvider(parent, name);
  const dependsOn = isElsewhere
    ? new local.Command(`${name}-free`, checkOnEngineOf(parent, variables), {
        ...options,
        ...commandOptions(parent),
      })
    : new HostScript(`${name}-free`, { script: FREE, variables, identity: ["NAME"] }, options)
        .command;
  const provider = dockerProviderOf(parent);
  const onVm = previewableOnNewVm(provider && providerHosts.get(provider));
  return new docker.Volume(
    name,
    // The step above already orders the volume after the source of its name.
    { name: withoutDependencies(volumeName), labels: labels.apply(labelList) },
    // Ignore label changes, because new labels would replace the volume and lose its data.
    childOptions(opts, {
      parent,
      dependsOn,
      deleteBeforeReplace: true,
      ignoreChanges: ["labels"],
      ...onVm,
    }),
  );
}

/**
 * Returns a Pulumi command that fails if the volume's name is taken by another owner (`check` in
 * free.sh). The command runs in the shell that reaches the Docker engine of `component`, and does
 * nothing if the engine's host is gone.
 */
function checkOnEngineOf(
  component: pulumi.Resource,
  variables: Readonly<Record<string, pulumi.Input<string>>>,
): local.CommandArgs {
  const shell = pulumi.output(engineOf(component).then((engine) => engine?.shell));
  const guarded = shell.apply((known) => (known?.isSecret ? pulumi.secret(shell) : shell));
  const assigned = pulumi.all({ ...variables, VERB: "up" }).apply(assignments);
  return {
    interpreter: guarded.apply((known) => [...(known?.interpreter ?? ["true"])]),
    environment: guarded.apply((known) => ({ ...known?.environment })),
    create: "sh -eus",
    stdin: pulumi.interpolate`${assigned}\n${LOCAL_PREAMBLE}${readScriptWithoutComments(FREE)}check\n`,
    logging: "stderr",
  };
}
