import type { local, remote } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { withAfter } from "../compat/firstRelease.ts";
import { gatedExceptInPreview } from "../lib/pulumi/gated.ts";
import type { HostScriptArgs } from "./args.ts";
import { declareCommand } from "./command.ts";
import { type Host, isGone, type JumpHost, type PinnedConnection, type SshHost } from "./host.ts";
import { outputOf, withPreviewValue } from "./output.ts";
import { describeStep, lookForDrift, reportWhenRegistered } from "./step.ts";

export type { Host, HostScriptArgs, JumpHost, PinnedConnection, SshHost };

/**
 * Runs a shell script on a host, as one resource: `up` when it is created or changed, `down` when
 * it is deleted. List in `dependsOn` the resources that `up` needs in addition to the sources of
 * the variables, and those that must exist until `down` has run.
 *
 * If the script defines `holds`, every preview and update calls it. It only reads, and ends with
 * `drifted REASON` if what `up` has made is no longer as it should be: the preview then shows an
 * update with that reason, and `up` runs again. If it fails or its host does not answer, nothing
 * changes, with a warning. Probing a remote host needs OpenSSH 8.5 or newer locally. The setting
 * `dockernet:probes: false` turns all probes off.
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
    const options = withAfter(opts, args.after);
    const step = describeStep(name, args, options?.parent);
    const assessed = lookForDrift(step);
    this.repairs = assessed.then(({ repairs }) => (isGone(step.host) ? 0 : repairs));
    this.command = declareCommand(step, this.repairs, options);
    const reported = reportWhenRegistered(step, assessed, this.command);
    const printed = outputOf(step, this.command, reported);
    this.stdout = withPreviewValue(step, printed, assessed, this.command);
    this.done = gatedExceptInPreview(this.command.id, printed);
  }
}
