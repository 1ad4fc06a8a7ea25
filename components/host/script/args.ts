import type * as pulumi from "@pulumi/pulumi";
import type { Host, SshHost } from "../machines/host.ts";
import type { DescribeChange } from "./change.ts";

export interface HostScriptArgs {
  /**
   * The host to run the script on.
   * @default - the host that runs Pulumi
   */
  readonly host?: Host;
  /**
   * A .sh file that defines the functions `check`, `up` and `down`, and optionally `holds` to
   * detect drift: a path, which may be relative to the program's folder, or a file URL. The file
   * may include other files with a line `. ./FILE`. CRLF line ends become LF.
   */
  readonly script: string | URL;
  /**
   * Shell variables to set for the script. The variables become part of the script's text, so one
   * secret variable makes the whole text secret in the Pulumi state. Secret values are masked in the
   * messages of the script's functions, unless the script encodes them.
   * @default - none
   */
  readonly variables?: Readonly<Record<string, pulumi.Input<string>>>;
  /**
   * Names of the variables that identify the object that the script creates. If one of these
   * variables or the host's address changes, `down` removes the old object before `up` creates the
   * new object. A change of any other variable, or of the script, only runs `up` again. A new
   * resource is refused if it has the identity of a resource that the update deletes.
   * @default - none
   */
  readonly identity?: readonly string[];
  /**
   * The variables of `identity` that come from resources on which the script's object lives. Pulumi
   * removes the object before it replaces such a resource. Any other variable of `identity`
   * replaces the object only if the value changes.
   * @default - all variables of `identity`
   * @internal
   */
  readonly livesOn?: readonly string[];
  /**
   * True if the script's object belongs to a cluster, so that resources on other hosts use the
   * script's outputs (see anchors.ts).
   * @internal
   */
  readonly spansHosts?: boolean;
  /**
   * True if the script stores data outside the engine, so that the host's `storage` does not decide
   * whether `down` runs.
   * @internal
   */
  readonly isOutsideEngine?: boolean;
  /**
   * Names of the variables that determine what `up` prints, in addition to the variables in
   * `identity`. As long as these variables keep their values, the preview of an update reuses the
   * output recorded in the Pulumi state, and so does not show dependent resources as replaced.
   * @default - the output of an update is unknown in a preview
   */
  readonly determinedBy?: readonly string[];
  /**
   * Time limit for one run of `up` or `down`, in seconds. If the first `up` exceeds the limit,
   * `down` undoes its work.
   * @default 300
   */
  readonly timeoutSec?: number;
  /**
   * True if the script's output is secret. Secret output is encrypted in the Pulumi state, hidden
   * while the script runs, and masked in messages once `up` has printed it. A remote host keeps the
   * output in `/run`, or without root in `/run/lock` or `/tmp`, readable only by the script's user.
   * @default false
   */
  readonly secretOutput?: boolean;
  /**
   * The texts to mask in the script's messages, for secrets that are only a part of a variable.
   * @default - the values of the secret variables of a user's script
   * @internal
   */
  readonly masked?: Promise<readonly string[]> | readonly string[];
  /**
   * True to pass the output of the previous `up` to the next `up`, in the variable
   * PULUMI_COMMAND_STDOUT. Use this only for a script on the workstation, because most SSH servers
   * refuse to set the variable.
   * @default false
   */
  readonly previousOutput?: boolean;
  /**
   * Extended regular expression (`grep -E`) that every output line of `up` must match. `up` fails
   * if it prints a line that does not match, or prints nothing.
   * @default - any output
   */
  readonly expected?: string;
  /**
   * True if the script generates a value, such as a key, and must not run again when the script's
   * text changes. A rerun would make the value unknown in the preview, which would then show every
   * resource whose identity depends on the value as replaced.
   * @internal
   */
  readonly once?: boolean;
  /**
   * For a script that runs on the workstation and opens an SSH connection itself: the host that the
   * script connects to. That host's `name`, `gone` and `slowness` apply to the script's drift
   * probe.
   * @internal
   */
  readonly reaches?: SshHost;
  /**
   * True if the object that the script creates has existed before. Every run then counts as a
   * repair and not as a first creation, which the script can test with `repairing` (verbs.sh).
   * Changing only this argument does not cause an update.
   * @internal
   */
  readonly hasExisted?: pulumi.Input<boolean>;
  /**
   * True if, when Pulumi replaces this resource, the script's `up` should create the new object
   * first, and `down` should remove the old object at the end of the update.
   * @internal
   */
  readonly overlaps?: boolean;
  /**
   * Variables with the text of other scripts of ours, which are compressed with the script's code.
   * @internal
   */
  readonly helpers?: Readonly<Record<string, string>>;
  /**
   * Tells a preview what the planned run restarts, replaces or removes.
   * @internal
   */
  readonly describeChange?: DescribeChange;
}
