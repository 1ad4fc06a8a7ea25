import { local, remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { firstReleaseParentUrn } from "../../internal/compat/firstRelease.ts";
import { construct } from "../../internal/pulumi/construct.ts";
import { deletingLastIf } from "../../internal/pulumi/deletingLast.ts";
import { LOCAL_PREAMBLE } from "../../internal/shell/scriptText.ts";
import { commandConnection, REMOTE_INPUTS } from "../access/commandConnection.ts";
import {
  allMachinesAccepted,
  refuseChangedMachine,
  refuseMistakenIdentity,
} from "../access/refusals.ts";
import { isGone, type SshHost } from "../machines/host.ts";
import { machineOf } from "../machines/recorded.ts";
import type { Step } from "./step.ts";
import { triggersOf } from "./triggers.ts";
import { acceptedTwinOf } from "./twin.ts";

/** Time limit for undoing an `up` that timed out, in seconds. */
const UNDO_SEC = 30;

/**
 * The interpreter of local scripts; the command provider appends the command to run. The
 * interpreter is stored in the Pulumi state, which several workstations may share, so it must be
 * identical on all of them.
 */
const LOCAL_INTERPRETER = ["/bin/sh", "-c", `${LOCAL_PREAMBLE}eval "$1"`, "sh"];

export type Command = local.Command | remote.Command;

/**
 * Declares the Pulumi command resource that runs a script. `repairs`, the number of reruns to
 * repair drift, is part of the resource's update command, so raising the number causes an update.
 */
export function declareCommand(
  step: Step,
  repairs: Promise<number>,
  checkLogin: () => Promise<void>,
  opts: pulumi.CustomResourceOptions | undefined,
): Command {
  const { host, resourceName } = step;
  const inputs = inputsOf(step, repairs);
  const twin = acceptedTwinOf(step, opts ?? {});
  const twinAlias = twin.then((found) => found?.urn ?? {});
  const own = optionsOf(step, Object.keys(inputs), opts?.parent, twinAlias);
  const options = pulumi.mergeOptions(opts, own);
  const triggers = checkMachine(step, options, checkLogin).then(async () =>
    triggersOf(step, await twin),
  );
  const all = { ...inputs, triggers: triggers as pulumi.Input<unknown[]> };
  if (host.kind === "local") return construct(local.Command, resourceName, all, options);
  return remoteCommand(resourceName, host, all, pulumi.mergeOptions(optionsOnVm(step), options));
}

function inputsOf({ args, host, stdin, hasExisted }: Step, repairs: Promise<number>) {
  const { timeoutSec = 300 } = args;
  // sudo must wrap timeout, because timeout could not kill root's processes if it ran as the login
  // user.
  const root = host.kind === "ssh" && host.sudo ? "sudo -n " : "";
  const run = (verb: string) => `${root}timeout -k ${UNDO_SEC} ${timeoutSec} sh -s -- ${verb}`;
  return {
    ...(host.kind === "local" && { interpreter: LOCAL_INTERPRETER }),
    stdin,
    create: hasExisted.then((isRepair) => run(isRepair ? "up 1" : "up")),
    update: repairs.then((count) => run(count === 0 ? "update" : `update ${count}`)),
    delete: run("down"),
    addPreviousOutputInEnv: args.previousOutput ?? false,
    logging: args.secretOutput ? ("none" as const) : ("stderr" as const),
  };
}

async function checkMachine(
  { host, lastRun, isIdle }: Step,
  { retainOnDelete }: pulumi.CustomResourceOptions,
  checkLogin: () => Promise<void>,
): Promise<void> {
  const last = await lastRun;
  const recorded = last && machineOf(last);
  await refuseMistakenIdentity(host, recorded);
  if (!isIdle && !retainOnDelete) await refuseChangedMachine(host, recorded);
  await allMachinesAccepted();
  await checkLogin();
}

function optionsOf(
  { args, name, lastRun }: Step,
  inputNames: string[],
  parent: pulumi.Resource | undefined,
  twinAlias: Promise<string | pulumi.Alias>,
): pulumi.CustomResourceOptions {
  return {
    deleteBeforeReplace: !args.overlaps,
    // `hasExisted` (whether the script's object existed before) is part of the `create` command,
    // but changing it must not cause an update. A replacement still uses the new `create` command,
    // despite `ignoreChanges`.
    ...(args.hasExisted !== undefined && { ignoreChanges: ["create"] }),
    aliases: [{ parent: firstReleaseParentUrn(name, parent, lastRun) }, twinAlias],
    ...(args.secretOutput && { additionalSecretOutputs: ["stdout", "stderr"] }),
    ...(args.once && { ignoreChanges: inputNames }),
  };
}

/**
 * Pulumi replaces a script together with the script's VM, and skips `down` only while it deletes
 * that VM too. If the new VM comes first, the old VM is deleted at the end of the update, so the
 * old script must stay until then.
 */
function optionsOnVm({ host, holder, whereabouts }: Step): pulumi.CustomResourceOptions {
  if (!holder || isGone(host)) return {};
  return {
    deletedWith: holder.resource,
    ...deletingLastIf(async () => (await whereabouts) === "on replaced VM"),
  };
}

type Process = Omit<remote.CommandArgs, "connection">;

function remoteCommand(
  name: string,
  host: SshHost,
  args: Process,
  options: pulumi.CustomResourceOptions,
) {
  const connection = commandConnection(host);
  if (host.gone) {
    // The host is gone, so declare the resource without commands. A new resource then opens no SSH
    // connection. An existing resource keeps its recorded output, and deleting it only removes it
    // from the Pulumi state.
    const idle = { connection };
    return construct(remote.Command, name, idle, {
      ...options,
      ignoreChanges: REMOTE_INPUTS,
      retainOnDelete: true,
    });
  }
  return construct(remote.Command, name, { ...args, connection }, options);
}
