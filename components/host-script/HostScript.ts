import { createHash } from "node:crypto";
import { local, remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type After, formerParent, withAfter } from "../compat/firstRelease.ts";
import { foreseen } from "../lib/pulumi/gated.ts";
import { noteChange } from "../lib/pulumi/probing.ts";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import { quote } from "../lib/util/quote.ts";
import { dialLimits } from "./dialLimits.ts";
import { assess, hasProbe, isDrift, reportAssessment } from "./drift.ts";
import { unframed } from "./frame.ts";
import type { Host, JumpHost, PinnedConnection, SshHost } from "./host.ts";
import { isGone } from "./host.ts";
import { foreseenOutput, keptTriggers, type LastRun, lastRunOf } from "./lastRun.ts";
import { secretsOf } from "./masking.ts";
import { assignments, LOCAL_PREAMBLE, readScript, withVerbs } from "./scriptText.ts";
import { loginProblem } from "./sshOptions.ts";

export type { Host, JumpHost, PinnedConnection, SshHost };

export interface HostScriptArgs {
  /**
   * The host to run the script on.
   * @default - the host that runs Pulumi
   */
  readonly host?: Host;
  /**
   * URL of a .sh file that defines `check`, `up` and `down`, and optionally `holds` to detect drift (see verbs.sh). It may include
   * others with `. ./FILE`.
   */
  readonly script: URL;
  /**
   * Variables of the script. They are part of its text, so a secret variable makes the whole text secret in the state. Its
   * value is masked in the reason of a drift.
   * @default - none
   */
  readonly variables?: Readonly<Record<string, pulumi.Input<string>>>;
  /**
   * Names of the variables that identify the thing. If one of them or the host's address changes, the old thing is
   * taken down before the new one is created. A change of any other variable, or of the script, runs `up` again.
   * @default - none
   */
  readonly identity?: readonly string[];
  /**
   * Names of the variables that decide what `up` prints, in addition to `identity`. While they keep their values, the preview of an
   * update uses the recorded output, so it does not show dependent resources as replaced.
   * @default - the output of an update is unknown in a preview
   */
  readonly determinedBy?: readonly string[];
  /**
   * Time limit of one verb, in seconds; a creation that exceeds it is undone.
   * @default 300
   */
  readonly timeoutSec?: number;
  /**
   * Whether the script's output is secret: it is encrypted in the state, not shown while the script runs, and masked in the reason
   * of a drift. The error of a failed script still shows it.
   * @default false
   */
  readonly secretOutput?: boolean;
  /**
   * Whether `up` gets its previous output in the variable PULUMI_COMMAND_STDOUT, for a script on this host. Most SSH
   * servers reject such a variable.
   * @default false
   */
  readonly previousOutput?: boolean;
  /**
   * Extended regular expression (`grep -E`) that every output line of `up` must match. An `up` with other output, or
   * none, fails.
   * @default - any output
   */
  readonly expected?: string;
  /**
   * Whether it generates a value, such as a key, and so never reruns when its text changes. In the preview of an update its output would
   * be unknown, and everything that the value identifies would be shown as replaced.
   * @internal
   */
  readonly once?: boolean;
  /**
   * The host that a local script connects to by itself. Its `name`, `gone` and `slowness` apply to the script's probe.
   * @internal
   */
  readonly reaches?: SshHost;
  /**
   * Whether what it makes has existed before, so that every run is a repair (`repairing` in verbs.sh). This alone causes no update.
   * @internal
   */
  readonly hasExisted?: pulumi.Input<boolean>;
  /**
   * Whether a replacement creates the new thing first, and takes the old one down at the end of the update.
   * @internal
   */
  readonly overlaps?: boolean;
  /** @internal */
  readonly after?: After;
}

/** The host that runs Pulumi. */
const LOCAL: Host = { kind: "local" };
/** Time limit for undoing an `up` that timed out, in seconds. */
const UNDO_SEC = 30;
/** The same on every machine, because several may share a state. The provider appends the command. */
const LOCAL_INTERPRETER = ["/bin/sh", "-c", `${LOCAL_PREAMBLE}eval "$1"`, "sh"];
/** Inputs of a command on another host. */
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

/**
 * Runs a shell script on a host, as one resource: `up` when it is created or changed, `down` when it is deleted. List
 * in `dependsOn` the resources that `up` needs in addition to the sources of the variables, and those that must exist
 * until `down` has run.
 *
 * If the script defines `holds`, every preview and update calls it. It only reads, and ends with `drifted REASON` if what `up` has made
 * is no longer as it should be: the preview then shows an update with that reason, and `up` runs again. If it fails or its host does not
 * answer, nothing changes, with a warning. Probing a remote host needs OpenSSH 8.5 or newer locally. The setting `dockernet:probes: false`
 * turns all probes off.
 *
 * @example
 * ```ts
 * import { HostScript } from "dockernet";
 *
 * // It defines the functions check, up, holds and down, which read the variable NAME.
 * const script = new URL("forward.sh", import.meta.url);
 * new HostScript("forward", { script, variables: { NAME: "net.ipv4.ip_forward" }, identity: ["NAME"] });
 * ```
 */
export class HostScript {
  /** Output of `up`, without output of the host's login shell. Known once `up` has succeeded. */
  readonly stdout: pulumi.Output<string>;
  /** The resource, for the `dependsOn` of others. */
  readonly command: local.Command | remote.Command;
  /**
   * Known once `up` has succeeded; in a preview, unless the script is created or replaced.
   * @internal
   */
  readonly done: pulumi.Output<unknown>;
  /**
   * Changes with each repair: as a variable, it makes another script run after this one.
   * @internal
   */
  readonly repairs: Promise<number>;

  constructor(name: string, args: HostScriptArgs, opts?: pulumi.CustomResourceOptions) {
    opts = withAfter(opts, args.after);
    const { host = LOCAL, script, variables = {}, identity = [], determinedBy, timeoutSec = 300 } = args;
    const resourceName = host.kind === "ssh" && host.name !== undefined ? `${name}@${host.name}` : name;
    const isIdle = args.once === true || isGone(args.reaches ?? host);

    const text = readScript(script);
    const hostId: NonNullable<HostScriptArgs["variables"]> =
      host.kind === "ssh" && host.resource ? { MACHINE: host.resource.id } : {};
    const STEP = stepId(pulumi.getProject(), pulumi.getStack(), script.pathname.replace(/.*\//, ""), name);
    const own = { ...hostId, STEP, ...(args.expected !== undefined && { EXPECTED: args.expected }) };
    const assigned = { ...variables, ...own };
    const preamble = host.kind === "local" ? LOCAL_PREAMBLE : "";
    // The variables are in the script, not in the command, which every error message repeats.
    const stdin = pulumi.interpolate`${pulumi.all(assigned).apply(assignments)}\n${preamble}${withVerbs(text)}`;

    const lastRun = lastRunOf(resourceName, host, opts?.parent);
    const isProbed = !isIdle && hasProbe(text);
    const subject = args.reaches ?? (host.kind === "ssh" ? host : undefined);
    const hasExisted = valueIfKnown(args.hasExisted).then(Boolean);
    const secretsIn = (last: LastRun) => secretsOf(last, assigned, args.secretOutput === true);
    const assessed = lastRun.then((last) => assess({ host, subject, last, stdin, isProbed, hasExisted, secretsIn }));
    this.repairs = assessed.then(({ repairs }) => (isGone(host) ? 0 : repairs));

    // sudo comes first: timeout could not kill root's processes as another user.
    const root = host.kind === "ssh" && host.sudo ? "sudo -n " : "";
    const run = (verb: string) => `${root}timeout -k ${UNDO_SEC} ${timeoutSec} sh -s -- ${verb}`;
    const inputs = {
      ...(host.kind === "local" && { interpreter: LOCAL_INTERPRETER }),
      stdin,
      create: hasExisted.then((isRepair) => run(isRepair ? "up 1" : "up")),
      update: this.repairs.then((count) => run(count === 0 ? "update" : `update ${count}`)),
      delete: run("down"),
      addPreviousOutputInEnv: args.previousOutput ?? false,
      logging: args.secretOutput ? ("none" as const) : ("stderr" as const),
    };
    const identifying = [...hostIdentity(host), ...identity.map((key) => variables[key] ?? "")];
    const triggers = lastRun.then((last) => keptTriggers(last, identifying, identity, variables));
    const options = pulumi.mergeOptions(opts, {
      deleteBeforeReplace: !args.overlaps,
      // A replacement uses the new value all the same.
      ...(args.hasExisted !== undefined && { ignoreChanges: ["create"] }),
      aliases: [{ parent: formerParent(name, opts?.parent, lastRun) }],
      ...(args.secretOutput && { additionalSecretOutputs: ["stdout", "stderr"] }),
      ...(args.once && { ignoreChanges: Object.keys(inputs) }),
    });
    const command =
      host.kind === "local"
        ? new local.Command(resourceName, { ...inputs, triggers }, options)
        : remoteCommand(resourceName, host, { ...inputs, triggers }, options);
    this.command = command;

    // Only after the step: the SDK holds all later messages back until a message's resource is registered.
    const ended = Promise.all([assessed, valueIfKnown(command.urn)]).then(async ([assessment]) => {
      const hasRun = !isIdle && (assessment.isChanged || isDrift(assessment.answer));
      if (hasRun && !pulumi.runtime.isDryRun()) noteChange();
      await reportAssessment(assessment, command);
    });
    const printed = pulumi.all([command.stdout, command.urn, ended]).apply(([stdout, urn]) => {
      const framed = unframed(stdout);
      if (framed !== undefined) return framed;
      if (isIdle) return stdout ?? ""; // output recorded by an older version, or none: it does not run again
      if (stdout === undefined) return ""; // only with Pulumi's mocks, in the unit tests of a program
      throw new pulumi.RunError(unrunProblem(host.kind === "ssh" ? host.name : undefined, stdout, urn));
    });
    const isLost = assessed.then(({ answer }) => answer?.kind === "lost");
    this.stdout =
      determinedBy && pulumi.runtime.isDryRun()
        ? foreseenOutput(printed, { command, lastRun, variables, determinedBy, isLost })
        : printed;
    this.done = foreseen(command.id, printed);
  }
}

/** The address of a host with `resource` does not identify a script: a replacement would connect to the old host, which may be lost. */
const hostIdentity = (host: Host): pulumi.Input<string>[] =>
  host.kind === "ssh" && !host.resource ? [host.identity ?? host.connection.host] : [];

/** Part of a file name on the host, where a resource name may have a slash, or be too long. */
const stepId = (...parts: readonly string[]) =>
  createHash("sha256").update(JSON.stringify(parts)).digest("hex").slice(0, 16);

/** Why a script has no output, although its command succeeded. */
function unrunProblem(host: string | undefined, printed: string, urn: string): string {
  const [name, where] = [urn.split("::").at(-1), host ?? "the host"];
  const said = JSON.stringify(printed.slice(0, 100));
  return (
    `${name}: the command on ${where} succeeded without running its script; it printed ${said}. ` +
    "A login shell that exits (~/.bashrc) or a forced command causes this: remove it, " +
    `then run the script again: npx pulumi up --replace ${quote(urn)}`
  );
}

type Process = Omit<remote.CommandArgs, "connection">;

function remoteCommand(name: string, host: SshHost, args: Process, options: pulumi.CustomResourceOptions) {
  const { connection, resource, gone } = host;
  const limited = { ...dialLimits(host.bootSec), ...pinned(connection), ...(host.jump && { proxy: proxy(host.jump) }) };
  if (gone) {
    // Without verbs a new command opens no connection. A recorded one keeps its output, and is deleted from the state.
    const idle = { connection: limited };
    return new remote.Command(name, idle, { ...options, ignoreChanges: INPUTS, retainOnDelete: true });
  }
  return new remote.Command(name, { ...args, connection: limited }, { deletedWith: resource, ...options });
}

/**
 * The connection, once it is valid. Its host key must be ed25519, because for RSA the provider offers SHA-1, which servers
 * reject.
 */
const pinned = <T extends Pick<PinnedConnection, "host" | "user" | "port" | "hostKey">>(connection: T): T => {
  const { host: address, user, port, hostKey } = connection;
  const valid = pulumi.output({ address, user, port, hostKey }).apply((known) => {
    const problem = loginProblem(known);
    if (problem) throw new pulumi.RunError(problem);
    return known.hostKey;
  });
  return { ...connection, hostKey: valid };
};

/** A jump host in the provider's form, with the dial limits of a host that is already up. */
const proxy = ({ address, user, port, hostKey, privateKey }: JumpHost) =>
  pinned({ ...dialLimits(), host: address, user, port, hostKey, ...(privateKey !== undefined && { privateKey }) });
