import type { local, remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { watchDeclarations } from "../internal/pulumi/abandoned.ts";
import { gatedExceptInPreview } from "../internal/pulumi/gated.ts";
import { prepareSdk } from "../internal/pulumi/sdk.ts";
import {
  type Host,
  isGone,
  type JumpHost,
  type PinnedConnection,
  type SshHost,
} from "./machines/host.ts";
import { anchored, declareIdentityAnchor } from "./script/anchors.ts";
import type { HostScriptArgs } from "./script/args.ts";
import { declareCommand } from "./script/command.ts";
import { assessDrift, reportWhenRegistered } from "./script/drift.ts";
import { outputOf, withPreviewValue } from "./script/output.ts";
import { announceChange, plannedOperationOf } from "./script/planned.ts";
import { describeStep } from "./script/step.ts";
import { checkLoginOfStep, logInEarly, planLoginsOfStep } from "./script/stepLogin.ts";
import { checkTimeLimits } from "./script/timeLimits.ts";

export type { Host, HostScriptArgs, JumpHost, PinnedConnection, SshHost };

/**
 * Runs a shell script on a host as one Pulumi resource. The script's function `up` runs when the
 * resource is created or changed, and its function `down` runs when the resource is deleted. The
 * script already depends on the resources that its variables come from. Use `dependsOn` for any
 * other resource that `up` needs, or that must exist until `down` has run.
 *
 * If the script defines the function `holds`, every preview and update calls `holds` as a drift
 * probe. The probe must only read, and must end with `drifted REASON` if the object that `up`
 * created is no longer as it should be. The preview then shows an update with that reason, and `up`
 * runs again. If the probe fails or the host does not respond, Pulumi prints a warning and changes
 * nothing. Probing a remote host needs OpenSSH 8.5 or newer on the workstation
 * (docs/guides/environments.md).
 *
 * A script goes on if its run is interrupted, so `check` and `up` should accept the object that an
 * earlier `up` has made (docs/guides/when-something-is-lost.md).
 *
 * If the script has to run, and the host rejects its login, the preview fails
 * (docs/guides/ssh-logins.md).
 *
 * Your script shares one shell with dockernet's code. That code uses the names below, and otherwise
 * only names that begin with `dockernet_`. Each function runs under `set -eu` and `umask 022`.
 *
 * | name | meaning |
 * |---|---|
 * | `check` | You define it. Fails if `up` cannot succeed, before anything is changed |
 * | `up` | You define it. Creates or updates the object, and prints the result. If the first `up` fails, `down` undoes its work |
 * | `down` | You define it. Removes the object, and succeeds if the object is already gone |
 * | `holds` | You may define it, as the drift probe |
 * | `drifted REASON` | Ends `holds`: the object differs, so `up` must run again |
 * | `lost REASON` | Like `drifted`, if the next `up` will print another result, such as a new id |
 * | `existed` | Call it in `up` if the object was there already, so that a failure does not remove the object |
 * | `repairing` | Succeeds if this run of `up` repairs drift |
 * | `echo` | Prints its arguments unchanged, even a backslash or `-n` |
 * | `timeout` | Works as GNU's program does, also on a workstation without that program |
 * | `VERB` | `up` for a new object, `update` for an existing object, `down` or `holds` |
 * | `PULUMI_COMMAND_STDOUT` | The last result of `up`: in `holds`, and in `up` with `previousOutput` |
 * | `SUBJECT` | You may set it to the object's name, which then begins each reason for drift |
 * | `STEP` | The id of this resource, fit for a file name |
 * | `EXPECTED` | The argument `expected` |
 * | `MACHINE`, `STORAGE` | On a VM of your program: the ids of the host's `resource` and `storage` |
 * | `PATH`, `LC_ALL` | The host's path followed by the folders of system programs, and `C` |
 *
 * A whole script, `folder.sh`:
 *
 * ```sh
 * folder=/var/tmp/$NAME
 *
 * check() {
 *   if [ -f "$folder" ]; then
 *     echo "$folder is a file; choose another name" >&2
 *     exit 1
 *   fi
 * }
 *
 * up() {
 *   if [ -d "$folder" ]; then existed; fi
 *   mkdir -p "$folder"
 *   chmod "$MODE" "$folder"
 *   echo "$folder"
 * }
 *
 * holds() {
 *   [ -d "$folder" ] || drifted "$folder is missing"
 *   # If stat fails, the probe fails. Inside [ … ], the failure would look like drift.
 *   mode=$(stat -c %a "$folder")
 *   [ "$mode" = "$MODE" ] || drifted "$folder has the mode $mode"
 * }
 *
 * down() {
 *   if [ -d "$folder" ]; then rmdir "$folder"; fi
 * }
 * ```
 *
 * @example
 * ```ts
 * import { HostScript } from "dockernet";
 *
 * const variables = { NAME: "my-web", MODE: "750" };
 * export const path = new HostScript("folder", { script: "folder.sh", variables, identity: ["NAME"] }).stdout;
 * ```
 */
export class HostScript {
  /**
   * The output of the script's `up`, without any text that the host's login shell printed. Known
   * once `up` has succeeded.
   */
  readonly stdout: pulumi.Output<string>;
  /** The Pulumi resource that runs the script. Other resources can list it in `dependsOn`. */
  readonly command: local.Command | remote.Command;
  /**
   * An output that becomes known once the script's `up` has succeeded. In a preview, the output is
   * known unless the script would be created or replaced.
   * @internal
   */
  readonly done: pulumi.Output<unknown>;
  /**
   * How often the script has been rerun to repair drift. Pass the count as a variable to another
   * script to rerun that script whenever this script is repaired.
   * @internal
   */
  readonly repairs: Promise<number>;
  /**
   * True if the script does not run in this update, and its drift probe has given no result.
   * @internal
   */
  readonly isUnchecked: Promise<boolean>;

  constructor(name: string, args: HostScriptArgs, opts?: pulumi.CustomResourceOptions) {
    // A program may have scripts and no component.
    prepareSdk();
    const options = pulumi.mergeOptions(opts, { transformations: [watchDeclarations()] });
    checkTimeLimits(args, options.parent);
    const step = describeStep(name, args, options);
    logInEarly(step, options);
    const assessed = assessDrift(step);
    this.repairs = assessed.then(({ repairs }) => (isGone(step.host) ? 0 : repairs));
    this.isUnchecked = assessed.then(
      ({ isChanged, answer }) => !isChanged && answer?.kind === "unknown",
    );
    const checkLogin = async () => checkLoginOfStep(step, await assessed, options);
    const identity = declareIdentityAnchor(step, options);
    const afterAnchor = identity ? pulumi.mergeOptions(options, { dependsOn: identity }) : options;
    const command = declareCommand(step, this.repairs, checkLogin, afterAnchor);
    const reported = reportWhenRegistered(step, assessed, command).then(async () => {
      const operation = await plannedOperationOf(step, command);
      if (!operation) return;
      await announceChange(step, operation, await assessed, command);
      await planLoginsOfStep(step, operation, command);
    });
    const printed = outputOf(step, command, reported);
    const outputs = {
      stdout: withPreviewValue(step, printed, assessed, command),
      done: gatedExceptInPreview(command.id, printed),
    };
    const { stdout, done } = anchored(step, outputs, { command, identity }, options);
    this.command = command;
    this.stdout = stdout;
    this.done = done;
  }
}
