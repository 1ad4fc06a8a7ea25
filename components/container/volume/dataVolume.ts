import { local } from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { previewableOnNewVm } from "../../host/access/vm.ts";
import { VOLUME_TYPE } from "../../host/data/volumes.ts";
import { engineOf } from "../../host/engine/engine.ts";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import { HostScript } from "../../host/HostScript.ts";
import { childOptions } from "../../internal/pulumi/childOptions.ts";
import { commandOptions, ensureCommandProvider } from "../../internal/pulumi/commandProvider.ts";
import { construct } from "../../internal/pulumi/construct.ts";
import { withoutDependencies } from "../../internal/pulumi/gated.ts";
import { labelList } from "../../internal/pulumi/labels.ts";
import { isOnOtherEngine } from "../../internal/pulumi/otherEngine.ts";
import { ownLabels } from "../../internal/pulumi/ownLabels.ts";
import {
  assignments,
  LOCAL_PREAMBLE,
  readScriptWithoutComments,
  WITHOUT_DOCKER_DEFAULTS,
} from "../../internal/shell/scriptText.ts";
import { recordedAs } from "../../internal/state/fromSdk.ts";
import { OwnerRecord } from "../../internal/state/records/script.ts";
import { ownerInLabels } from "../../internal/util/identity.ts";

const FREE = new URL("free.sh", import.meta.url);

export interface DataVolumeArgs {
  readonly volumeName: pulumi.Input<string>;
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
  const ownMark = labels.apply(markIn);
  const recorded = recordedVolume(parent, name);
  const variables = {
    NAME: volumeName,
    CONTAINER: containerName,
    ...OwnerRecord.write({ owner: ownMark }),
  };
  // The provider never changes the labels of a volume, so they keep the stack's former name.
  const CREATOR = pulumi.all([volumeName, ownMark]).apply(async ([wanted, owner]) => {
    const { name: existing, creator = "" } = await recorded;
    return existing === wanted && creator !== owner ? creator : "";
  });
  const options = childOptions(opts, { parent });
  const isElsewhere = isOnOtherEngine(parent);
  if (isElsewhere) ensureCommandProvider(parent, name);
  const dependsOn = isElsewhere
    ? construct(local.Command, `${name}-free`, checkOnEngineOf(parent, { ...variables, CREATOR }), {
        ...options,
        ...commandOptions(parent),
      })
    : new HostScript(`${name}-free`, { script: FREE, variables, identity: ["NAME"] }, options)
        .command;
  const onVm = previewableOnNewVm(engineHostOf(parent));
  return construct(
    docker.Volume,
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

const markIn = (labels: Readonly<Record<string, string>>): string =>
  `${labels["dockernet.project"]}/${labels["dockernet.stack"]}`;

/** Returns the name of the state's volume, and the owner mark in the volume's labels. */
async function recordedVolume(parent: pulumi.Resource, name: string) {
  const volume = await recordedAs<pulumi.Unwrap<docker.VolumeArgs>>(VOLUME_TYPE, name, parent);
  const labels = Object.fromEntries(
    (volume?.labels ?? []).map(({ label, value }) => [label, value]),
  );
  return { name: volume?.name, creator: ownerInLabels(labels) };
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
    stdin: pulumi.interpolate`${assigned}\n${WITHOUT_DOCKER_DEFAULTS}${LOCAL_PREAMBLE}${readScriptWithoutComments(FREE)}check\n`,
    logging: "stderr",
  };
}
