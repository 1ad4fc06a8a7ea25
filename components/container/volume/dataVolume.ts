import { local } from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { previewableOnNewVm } from "../../host/access/vm.ts";
import { guardData, guardsData } from "../../host/data/guard.ts";
import { lossBy } from "../../host/data/renamedVolumes.ts";
import { engineOf } from "../../host/engine/engine.ts";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import { HostScript } from "../../host/HostScript.ts";
import { childOptions } from "../../internal/pulumi/childOptions.ts";
import { commandOptions, ensureCommandProvider } from "../../internal/pulumi/commandProvider.ts";
import { construct } from "../../internal/pulumi/construct.ts";
import { gated, withoutDependencies } from "../../internal/pulumi/gated.ts";
import { labelList } from "../../internal/pulumi/labels.ts";
import { isOnOtherEngine } from "../../internal/pulumi/otherEngine.ts";
import { ownLabels } from "../../internal/pulumi/ownLabels.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import {
  assignments,
  LOCAL_PREAMBLE,
  readScriptWithoutComments,
} from "../../internal/shell/scriptText.ts";
import { recordedAs } from "../../internal/state/fromSdk.ts";
import { OwnerRecord } from "../../internal/state/records/script.ts";
import { ownerInLabels } from "../../internal/util/identity.ts";
import { type NameArgument, renamedStackProblem, type StorageChange } from "./renamedStack.ts";

export const VOLUME_TYPE = "docker:index/volume:Volume";
const FREE = new URL("free.sh", import.meta.url);

export interface DataVolumeArgs {
  readonly volumeName: pulumi.Input<string>;
  readonly containerName: pulumi.Input<string>;
  readonly labels: pulumi.Input<Record<string, pulumi.Input<string>>> | undefined;
  /** The component's argument that has `volumeName`, for the advice after a rename of the stack. */
  readonly source?: Pick<NameArgument, "resource" | "argument">;
  /**
   * The resource name of the `Container` that mounts the volume. That container guards the same
   * data, and one entry of `discardData` must accept the loss for both.
   */
  readonly user?: string;
}

/**
 * Declares the data volume of a component. The engine would silently reuse an existing volume of
 * the same name, and a destroy would then delete that volume, so a script first refuses a volume of
 * another owner. `opts` are the component's resource options.
 */
export function dataVolume(
  parent: pulumi.ComponentResource,
  name: string,
  { volumeName, containerName, labels: given = {}, source, user = name }: DataVolumeArgs,
  opts: pulumi.ComponentResourceOptions | undefined,
): docker.Volume {
  const labels = pulumi
    .all([ownLabels(), pulumi.output(given)])
    .apply(([own, more]) => ({ ...own, ...more }));
  const ownMark = labels.apply(markIn);
  const recorded = recordedVolume(parent, name);
  const accepted = Promise.all([recorded, valueIfKnown(volumeName), valueIfKnown(ownMark)]).then(
    async ([former, wanted, owner]) => {
      refuseRenamedStack(parent, former, { name: wanted, owner }, source);
      await guardRename(parent, user, former.name, wanted);
    },
  );
  const NAME = gated(volumeName, accepted);
  const variables = { NAME, CONTAINER: containerName, ...OwnerRecord.write({ owner: ownMark }) };
  // The provider never changes the labels of a volume, so they keep the stack's former name.
  const CREATOR = pulumi.all([NAME, ownMark]).apply(async ([wanted, owner]) => {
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
    { name: withoutDependencies(NAME), labels: labels.apply(labelList) },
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

/** A field is undefined if the state lacks the value, or if a preview does not know the value yet. */
interface VolumeFacts {
  readonly name?: string | undefined;
  /** The owner mark in the volume's labels. */
  readonly creator?: string | undefined;
  /** The owner mark of the update. */
  readonly owner?: string | undefined;
}

async function recordedVolume(parent: pulumi.Resource, name: string): Promise<VolumeFacts> {
  const volume = await recordedAs<pulumi.Unwrap<docker.VolumeArgs>>(VOLUME_TYPE, name, parent);
  const step = await lastRunOf(`${name}-free`, { kind: "local" }, parent);
  const labels = Object.fromEntries(
    (volume?.labels ?? []).map(({ label, value }) => [label, value]),
  );
  return {
    name: volume?.name,
    creator: ownerInLabels(labels),
    owner: OwnerRecord.read(step)?.owner,
  };
}

/** Pulumi replaces a volume whose name changes, and so deletes the data. */
async function guardRename(
  component: pulumi.Resource,
  user: string,
  from: string | undefined,
  to: string | undefined,
): Promise<void> {
  if (!guardsData() || !from || !to || from === to) return;
  const loss = lossBy({ from, to }, { component: user, host: "its host", user });
  const remedy = `Pulumi would delete the volume ${from}. To keep the data, keep that name.`;
  await guardData(component, { former: [], lost: [loss], remedy });
}

function refuseRenamedStack(
  component: pulumi.Resource,
  former: VolumeFacts,
  planned: VolumeFacts,
  source: DataVolumeArgs["source"],
): void {
  if (!former.name || !former.owner || !planned.name || !planned.owner) return;
  const change: StorageChange = {
    formerOwner: former.owner,
    owner: planned.owner,
    former: [{ kind: "volume", value: former.name }],
    planned: [{ kind: "volume", value: planned.name }],
  };
  const problem = renamedStackProblem(change, source && { ...source, formerValue: former.name });
  if (problem) throw refusal(problem, component);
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
