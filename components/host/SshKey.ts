import * as pulumi from "@pulumi/pulumi";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { HostScript } from "./HostScript.ts";

export interface SshKeyArgs {
  /**
   * Path of a file to write the private key to, for programs that read keys only from files. The
   * path is absolute or relative to the folder of Pulumi.yaml. If the file already exists, the
   * update fails and leaves the file unchanged. The file gets mode 0600, and a newly created folder
   * gets mode 0700; both are removed when this resource is deleted.
   * @default - none: the key is kept only in the Pulumi state
   */
  readonly file?: pulumi.Input<string>;
}

/**
 * An ed25519 key pair without a passphrase (ssh-keygen(1)), generated once and stored encrypted in
 * the Pulumi state.
 *
 * @example
 * ```ts
 * import { SshKey } from "dockernet";
 *
 * export const { publicKey } = new SshKey("key", { file: ".keys/id_ed25519" });
 * ```
 */
export class SshKey extends pulumi.ComponentResource {
  /** The private key in OpenSSH's format; a secret. */
  readonly privateKey: pulumi.Output<string>;
  /** The public key: `ssh-ed25519 AAAA…`. */
  readonly publicKey: pulumi.Output<string>;
  /**
   * Path of the private key file, or empty if the argument `file` was not set. Resolves once the
   * file has been written.
   */
  readonly file: pulumi.Output<string>;

  constructor(name: string, args: SshKeyArgs = {}, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:SshKey", name, {}, componentOptions(opts));

    const pair = new HostScript(
      name,
      {
        script: new URL("key/generate.sh", import.meta.url),
        variables: {},
        expected:
          "-----(BEGIN|END) OPENSSH [A-Z]+ KEY-----|[A-Za-z0-9+/=]+|ssh-ed25519 [A-Za-z0-9+/=]+ ?",
        secretOutput: true,
        once: true,
        previousOutput: true,
      },
      childOptions(opts, { parent: this }),
    ).stdout;
    this.privateKey = pair.apply((text) => text.replace(/^ssh-ed25519 .*/m, ""));
    this.publicKey = pulumi.unsecret(
      pair.apply((text) => /^ssh-ed25519 \S+/m.exec(text)?.[0] ?? ""),
    );
    this.file = args.file === undefined ? pulumi.output("") : this.write(name, args.file, opts);

    this.registerOutputs({ publicKey: this.publicKey, file: this.file });
  }

  private write(
    name: string,
    file: pulumi.Input<string>,
    opts?: pulumi.ComponentResourceOptions,
  ): pulumi.Output<string> {
    const script = new HostScript(
      `${name}-file`,
      {
        script: new URL("key/file.sh", import.meta.url),
        variables: { FILE: file, KEY: this.privateKey },
        identity: ["FILE"],
        previousOutput: true,
      },
      childOptions(opts, { parent: this }),
    );
    return gated(file, script.done);
  }
}
