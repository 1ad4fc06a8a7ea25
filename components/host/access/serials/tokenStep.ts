import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { construct } from "../../../internal/pulumi/construct.ts";
import { unknown, valueIfKnown } from "../../../internal/pulumi/sdk.ts";
import { assignments, readScriptWithoutComments } from "../../../internal/shell/scriptText.ts";
import { type Issue, type LeftToken, TokenRecord } from "../../../internal/state/records/vm.ts";
import type { SshHost } from "../../machines/host.ts";
import { commandConnection, REMOTE_INPUTS } from "../commandConnection.ts";
import type { ResourceRecord } from "./record.ts";
import { stepOptions } from "./serialStep.ts";

const SCRIPT = readScriptWithoutComments(new URL("leave.sh", import.meta.url));

/** The step `NAME-token` of a VM. */
export interface TokenStep {
  readonly host: SshHost;
  readonly vm: pulumi.CustomResource;
  readonly record: ResourceRecord;
}

interface Verdict {
  /** The issue of the machine that is behind the VM's id. */
  readonly present: Issue;
  /** The issue of the step `NAME-serial`. */
  readonly issued: Issue;
  readonly canTakeToken: boolean;
}

/**
 * Declares the step for an existing VM. Returns the token that is on the machine after the step, an
 * empty string without a token, and undefined if a preview does not know the token.
 */
export async function provideToken(
  step: TokenStep,
  { present, issued, canTakeToken }: Verdict,
): Promise<string | undefined> {
  const { left } = step.record;
  const isThere = left?.token === present.token;
  // Only this step records a serial that the step `NAME-serial` has not issued.
  const needsRecord = present.token !== issued.token;
  if (step.host.gone || !(isThere || canTakeToken || needsRecord)) {
    keepRecordedToken(step);
    return isThere ? present.token : "";
  }
  const isPreview = pulumi.runtime.isDryRun();
  if (isPreview && !step.record.issued && !isThere) {
    planToken(step);
    return undefined;
  }
  const formerToken = (isThere ? left.formerToken : left?.token) ?? "";
  const text = textOf({ ...present, issuedToken: issued.token, formerToken });
  const printed = await valueIfKnown(declareStep(step, present.token, text).stdout);
  // The recorded output stays if `--target` skips the step.
  return isThere || isPreview || printed?.includes(present.token) ? present.token : "";
}

/** Lists the step in a preview that does not know the token yet. */
export function planToken(step: TokenStep): void {
  declareStep(step, unknown as string, unknown as string);
}

/** Keeps a recorded step as it is, for a machine that cannot be reached. */
export function keepRecordedToken({ host, vm, record }: TokenStep): void {
  if (!record.tokenUrn) return;
  construct(
    remote.Command,
    `${record.name}-token`,
    { connection: commandConnection(host) },
    { ...stepOptions(vm, record.tokenUrn), dependsOn: vm, ignoreChanges: REMOTE_INPUTS },
  );
}

/**
 * The step is not `deletedWith` the VM, because the next machine is compared with the step's record.
 * The token goes with the VM's disk, so the step has no command for a deletion.
 */
function declareStep({ host, vm, record }: TokenStep, token: string, text: string): remote.Command {
  return construct(
    remote.Command,
    `${record.name}-token`,
    {
      connection: commandConnection(host),
      stdin: pulumi.output(text),
      triggers: [pulumi.output(token)],
      create: `${host.sudo ? "sudo -n " : ""}sh -s -- leave`,
      update: "sh -s -- confirm",
      addPreviousOutputInEnv: false,
      logging: "stderr",
    },
    { ...stepOptions(vm, record.tokenUrn), dependsOn: vm },
  );
}

const textOf = (left: LeftToken): string => `${assignments(TokenRecord.format(left))}\n${SCRIPT}`;
