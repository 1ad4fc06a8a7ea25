import { local, remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { firstReleaseParentUrn } from "../compat/firstRelease.ts";
import { whenBooted } from "../host-access/boot.ts";
import { machineOfRun } from "../host-access/identity.ts";
import {
  allMachinesAccepted,
  refuseChangedMachine,
  refuseMistakenIdentity,
} from "../host-access/refusals.ts";
import { deletingLastIf } from "../lib/pulumi/deletingLast.ts";
import { refusal } from "../lib/pulumi/sdk.ts";
import { isGone, type JumpHost, type PinnedConnection, type SshHost } from "../machines/host.ts";
import { LOCAL_PREAMBLE } from "../shell/scriptText.ts";
import { loginProblem } from "../shell/sshOptions.ts";
import { dialLimits } from "./dialLimits.ts";
import type { Step } from "./step.ts";
import { triggersOf } from "./triggers.ts";

/** Time limit for undoing an `up` that timed out, in seconds. */
const UNDO_SEC = 30;

/**
 * The interpreter of local scripts; the command provider appends the command to run. The
 * interpreter is stored in the Pulumi state, which several workstations may share, so it must be
 * identical on all of them.
 */
const LOCAL_INTERPRETER = ["/bin/sh", "-c", `${LOCAL_PREAMBLE}eval "$1"`, "sh"];

/** The names of the inputs of a `remote.Command`. */
const INPUTS = [
  "addPreviousOutputInEnv",
  "connection",
  "create",
  "delete",
  "environment",
  "logging",
  "stdin",
  "triggers",
  "update",
];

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
  const options = pulumi.mergeOptions(opts, optionsOf(step, Object.keys(inputs), opts?.parent));
  const triggers = checkMachine(step, options, checkLogin).then(() => triggersOf(step));
  const all = { ...inputs, triggers: triggers as pulumi.Input<unknown[]> };
  if (host.kind === "local") return new local.Command(resourceName, all, options);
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
  { args, host, lastRun, isIdle }: Step,
  { retainOnDelete }: pulumi.CustomResourceOptions,
  checkLogin: () => Promise<void>,
): Promise<void> {
  const recorded = machineOfRun(await lastRun);
  await refuseMistakenIdentity(host, recorded);
  if (!isIdle && !retainOnDelete) await refuseChangedMachine(host, recorded);
  await allMachinesAccepted();
  await whenBooted(args.reaches ?? host);
  await checkLogin();
}

function optionsOf(
  { args, name, lastRun }: Step,
  inputNames: string[],
  parent: pulumi.Resource | undefined,
): pulumi.CustomResourceOptions {
  return {
    deleteBeforeReplace: !args.overlaps,
    // `hasExisted` (whether the script's object existed before) is part of the `create` command,
    // but changing it must not cause an update. A replacement still uses the new `create` command,
    // despite `ignoreChanges`.
    ...(args.hasExisted !== undefined && { ignoreChanges: ["create"] }),
    aliases: [{ parent: firstReleaseParentUrn(name, parent, lastRun) }],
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
  const { connection, gone } = host;
  const limited = {
    ...dialLimits(host.bootSec),
    ...pinned(connection),
    ...(host.jump && { proxy: proxy(host.jump) }),
  };
  if (gone) {
    // The host is gone, so declare the resource without commands. A new resource then opens no SSH
    // connection. An existing resource keeps its recorded output, and deleting it only removes it
    // from the Pulumi state.
    const idle = { connection: limited };
    return new remote.Command(name, idle, {
      ...options,
      ignoreChanges: INPUTS,
      retainOnDelete: true,
    });
  }
  return new remote.Command(name, { ...args, connection: limited }, options);
}

/**
 * Returns the SSH connection with a host key that resolves only after the address, user, port and
 * key have been validated, so that invalid values fail before any connection is opened. The host
 * key must be ed25519: for RSA keys the command provider offers SHA-1, which servers reject.
 */
const pinned = <T extends Pick<PinnedConnection, "host" | "user" | "port" | "hostKey">>(
  connection: T,
): T => {
  const { host: address, user, port, hostKey } = connection;
  const valid = pulumi.output({ address, user, port, hostKey }).apply((known) => {
    const problem = loginProblem(known);
    if (problem) throw refusal(problem);
    return known.hostKey;
  });
  return { ...connection, hostKey: valid };
};

/** Converts a jump host to the command provider's format, assuming that it has already booted. */
const proxy = ({ address, user, port, hostKey, privateKey }: JumpHost) =>
  pinned({
    ...dialLimits(),
    host: address,
    user,
    port,
    hostKey,
    ...(privateKey !== undefined && { privateKey }),
  });
