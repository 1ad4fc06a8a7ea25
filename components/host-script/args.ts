import type * as pulumi from "@pulumi/pulumi";
import type { After } from "../compat/firstRelease.ts";
import type { Host, SshHost } from "./host.ts";

export interface HostScriptArgs {
  /**
   * The host to run the script on.
   * @default - the host that runs Pulumi
   */
  readonly host?: Host;
  /**
   * URL of a .sh file that defines `check`, `up` and `down`, and optionally `holds` to detect drift
   * (see verbs.sh). It may include others with `. ./FILE`.
   */
  readonly script: URL;
  /**
   * Variables of the script. They are part of its text, so a secret variable makes the whole text
   * secret in the state. Its value is masked in the reason of a drift.
   * @default - none
   */
  readonly variables?: Readonly<Record<string, pulumi.Input<string>>>;
  /**
   * Names of the variables that identify the thing. If one of them or the host's address changes,
   * the old thing is taken down before the new one is created. A change of any other variable, or
   * of the script, runs `up` again.
   * @default - none
   */
  readonly identity?: readonly string[];
  /**
   * Names of the variables that decide what `up` prints, in addition to `identity`. While they keep
   * their values, the preview of an update uses the recorded output, so it does not show dependent
   * resources as replaced.
   * @default - the output of an update is unknown in a preview
   */
  readonly determinedBy?: readonly string[];
  /**
   * Time limit of one verb, in seconds; a creation that exceeds it is undone.
   * @default 300
   */
  readonly timeoutSec?: number;
  /**
   * Whether the script's output is secret: it is encrypted in the state, not shown while the script
   * runs, and masked in the reason of a drift. The error of a failed script still shows it.
   * @default false
   */
  readonly secretOutput?: boolean;
  /**
   * Whether `up` gets its previous output in the variable PULUMI_COMMAND_STDOUT, for a script on
   * this host. Most SSH servers reject such a variable.
   * @default false
   */
  readonly previousOutput?: boolean;
  /**
   * Extended regular expression (`grep -E`) that every output line of `up` must match. An `up` with
   * other output, or none, fails.
   * @default - any output
   */
  readonly expected?: string;
  /**
   * Whether it generates a value, such as a key, and so never reruns when its text changes. In the
   * preview of an update its output would be unknown, and everything that the value identifies
   * would be shown as replaced.
   * @internal
   */
  readonly once?: boolean;
  /**
   * The host that a local script connects to by itself. Its `name`, `gone` and `slowness` apply to
   * the script's probe.
   * @internal
   */
  readonly reaches?: SshHost;
  /**
   * Whether what it makes has existed before, so that every run is a repair (`repairing` in
   * verbs.sh). This alone causes no update.
   * @internal
   */
  readonly hasExisted?: pulumi.Input<boolean>;
  /**
   * Whether a replacement creates the new thing first, and takes the old one down at the end of the
   * update.
   * @internal
   */
  readonly overlaps?: boolean;
  /** @internal */
  readonly after?: After;
}
