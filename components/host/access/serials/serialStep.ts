import { randomBytes } from "node:crypto";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { commandOptions, ensureCommandProvider } from "../../../internal/pulumi/commandProvider.ts";
import { construct } from "../../../internal/pulumi/construct.ts";
import { unknown, valueIfKnown } from "../../../internal/pulumi/sdk.ts";
import { type Issue, SerialRecord } from "../../../internal/state/records/vm.ts";
import type { ResourceRecord } from "./record.ts";
import { issueOf, successorOf } from "./rules.ts";

/**
 * Declares the step `NAME-serial`, which runs nothing, and returns the step's issue. The step is
 * offered the next issue in every run, but ignores the offer unless Pulumi replaces the step along
 * with the resource. That is the only way for a program to see a replacement that keeps the id.
 */
export async function declareSerialStep(
  resource: pulumi.CustomResource,
  id: string | undefined,
  record: ResourceRecord,
): Promise<Issue | undefined> {
  const offered = id === undefined ? undefined : nextIssue(id, record);
  // The first issue is random, so a preview's issue would differ from the update's issue.
  const isFirstPreview = !record.issued && pulumi.runtime.isDryRun();
  const variables = offered && !isFirstPreview ? SerialRecord.format(offered) : unknown;
  ensureCommandProvider(resource, record.name);
  const step = construct(
    local.Command,
    `${record.name}-serial`,
    {
      triggers: [resource.id],
      environment: resource.id.apply(() => variables as Record<string, string>),
    },
    {
      ...stepOptions(resource, record.serialUrn),
      ignoreChanges: ["environment"],
      // `replaceWith` would crash `pulumi state rename` of the resource.
      deletedWith: resource,
    },
  );
  const issued = SerialRecord.parse(await valueIfKnown(step.environment));
  // `--target` may have skipped the step.
  return issued?.id === id ? issued : offered;
}

function nextIssue(id: string, { issued, isAdopted }: ResourceRecord): Issue {
  if (issued) return successorOf(issued, id, "replaced");
  const first = issueOf(id, randomBytes(24).toString("hex"));
  return isAdopted ? { ...first, serial: id } : first;
}

/** A step that inherited `protect` would still refuse the replacement of an unprotected VM. */
export const stepOptions = (
  resource: pulumi.CustomResource,
  recordedUrn: string | undefined,
): pulumi.CustomResourceOptions => ({
  ...commandOptions(resource),
  parent: resource,
  protect: false,
  aliases: recordedUrn === undefined ? [] : [recordedUrn],
});
