import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { construct } from "../../internal/pulumi/construct.ts";
import { gated, withoutDependencies } from "../../internal/pulumi/gated.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { previewableOnNewVm } from "../access/vm.ts";
import type { Step } from "./step.ts";
import { identityOf } from "./triggers.ts";

// An overlay belongs to its cluster, but the overlay's script runs on one VM, and Pulumi replaces
// the script with that VM. Containers on other hosts must not be replaced along with the script. So
// they depend on anchors instead, which are steps on the workstation that run nothing:
//
// - `NAME-identity` is replaced when the script's object is, and takes the object's users along.
// - `NAME-made` is never replaced, and makes a destroy remove the users before the object.

export interface ScriptOutputs {
  readonly stdout: pulumi.Output<string>;
  readonly done: pulumi.Output<unknown>;
}

const needsAnchors = ({ args, holder }: Step): boolean =>
  args.spansHosts === true && holder?.kind === "vm";

/** Declares the anchor that the script's command must wait for, if the script needs that anchor. */
export function declareIdentityAnchor(
  step: Step,
  { parent, provider, replaceWith, replacementTrigger }: pulumi.CustomResourceOptions = {},
): local.Command | undefined {
  if (!needsAnchors(step) || !step.args.identity) return undefined;
  return construct(
    local.Command,
    `${step.name}-identity`,
    { triggers: identityOf(step.args) },
    {
      parent,
      provider,
      replaceWith,
      replacementTrigger,
      deleteBeforeReplace: true,
      ...previewableOnNewVm(step.host),
    },
  );
}

interface Declared {
  readonly command: pulumi.Resource;
  readonly identity: local.Command | undefined;
}

/** Returns the script's outputs, depending on the anchors instead of the script's command. */
export function anchored(
  step: Step,
  outputs: ScriptOutputs,
  { command, identity }: Declared,
  { parent, provider }: pulumi.CustomResourceOptions = {},
): ScriptOutputs {
  if (!needsAnchors(step)) return outputs;
  const made = construct(
    local.Command,
    `${step.name}-made`,
    {},
    { parent, provider, dependsOn: command },
  );
  const anchors = pulumi.output([made.urn, identity?.urn]);
  const done = isKeptInPreview(step, identity).then(
    (isKept): pulumi.Input<unknown> => isKept || withoutDependencies(outputs.done),
  );
  return {
    stdout: gated(withoutDependencies(outputs.stdout), anchors),
    done: gated(done, anchors),
  };
}

/** The object outlives its script, so a preview must not show the object's users as replaced. */
async function isKeptInPreview(step: Step, identity: local.Command | undefined): Promise<boolean> {
  if (!pulumi.runtime.isDryRun() || !(await step.lastRun)) return false;
  return (await valueIfKnown(identity?.id)) !== undefined;
}
