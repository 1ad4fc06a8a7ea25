import type { local, remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { withAfter } from "../compat/firstRelease.ts";
import { watchDeclarations } from "../lib/pulumi/abandoned.ts";
import { gatedExceptInPreview } from "../lib/pulumi/gated.ts";
import { prepareSdk } from "../lib/pulumi/sdk.ts";
import {
  type Host,
  isGone,
  type JumpHost,
  type PinnedConnection,
  type SshHost,
} from "../machines/host.ts";
import { anchored, declareIdentityAnchor } from "./anchors.ts";
import type { HostScriptArgs } from "./args.ts";
import { declareCommand } from "./command.ts";
import { outputOf, withPreviewValue } from "./output.ts";
import { assessStepDrift, describeStep, reportWhenRegistered } from "./step.ts";
import { checkLoginOfStep, logInEarly, planLoginsOfStep } from "./stepLogin.ts";
import { checkTimeLimits } from "./timeLimits.ts";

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
 * nothing. Probing a remote host needs OpenSSH 8.5 or newer on the workstation. The setting
 * `dockernet:probes: false` turns all probes off.
 *
 * A script goes on if its run is interrupted, so `check` and `up` should accept the object that an
 * earlier `up` has made (docs/guides/when-something-is-lost.md).
 *
 * If the script has to run, and the host rejects its login, the preview fails
 * (docs/guides/ssh-logins.md).
 *
 * @example
 * ```ts
 * import { HostScript } from "dockernet";
 *
 * // forward.sh defines the functions check, up, holds and down, which read the variable NAME.
 * const script = new URL("forward.sh", import.meta.url);
 * new HostScript("forward", { script, variables: { NAME: "net.ipv4.ip_forward" }, identity: ["NAME"] });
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

  constructor(name: string, args: HostScriptArgs, opts?: pulumi.CustomResourceOptions) {
    // A program may have scripts and no component.
    prepareSdk();
    const watched = pulumi.mergeOptions(opts, { transformations: [watchDeclarations()] });
    const options = withAfter(watched, args.after);
    checkTimeLimits(args, options?.parent);
    const step = describeStep(name, args, options ?? {});
    logInEarly(step, options ?? {});
    const assessed = assessStepDrift(step);
    this.repairs = assessed.then(({ repairs }) => (isGone(step.host) ? 0 : repairs));
    const checkLogin = async () => checkLoginOfStep(step, await assessed, options ?? {});
    const identity = declareIdentityAnchor(step, options);
    const afterAnchor = identity ? pulumi.mergeOptions(options, { dependsOn: identity }) : options;
    const command = declareCommand(step, this.repairs, checkLogin, afterAnchor);
    const reported = reportWhenRegistered(step, assessed, command).then(() =>
      planLoginsOfStep(step, command),
    );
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
