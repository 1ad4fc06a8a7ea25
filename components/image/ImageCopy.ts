import * as pulumi from "@pulumi/pulumi";
import { sshOptionsOf } from "../host/access/sshOptionsOf.ts";
import { vmSerialOf } from "../host/access/vm.ts";
import { HostScript, type SshHost } from "../host/HostScript.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { asImageId } from "../internal/pulumi/imageIds.ts";
import { stackOwner } from "../internal/pulumi/ownLabels.ts";
import { OwnerRecord } from "../internal/state/records/script.ts";
import { stackImageName } from "./on-host/ownName.ts";

const KEEP = new URL("copy/keep.sh", import.meta.url);
const KEEP_NAMED = new URL("copy/keepNamed.sh", import.meta.url);

export interface ImageCopyArgs {
  /** The id of the image to send, on the engine that the local `docker` command talks to. */
  readonly image: pulumi.Input<string>;
  /**
   * The host whose engine receives the image. The host needs the file of its private SSH key,
   * unless the SSH agent has the key.
   */
  readonly host: SshHost;
  /**
   * The REPOSITORY in `localhost/…/REPOSITORY:TAG`, the name that the image gets on the receiving
   * host. `HostImage` names its images in the same way.
   * @internal
   */
  readonly repository?: string;
}

/**
 * Sends an image to another host's engine over SSH (docker-save(1), docker-load(1)). Use this
 * component for hosts that cannot reach a registry, and for images that no registry has. Deleting
 * this resource removes the image from the receiving host, unless the image has a name or a
 * container uses it.
 *
 * @example
 * ```ts
 * import { ImageCopy, packagedImage, ServiceImage } from "dockernet";
 *
 * const box = new ServiceImage("box", { source: packagedImage("box") });
 * const connection = { host: "10.0.0.11", hostKey: "ssh-ed25519 AAAA…" };
 * export const { imageId } = new ImageCopy("box", { image: box.imageId, host: { kind: "ssh", connection } });
 * ```
 */
export class ImageCopy extends pulumi.ComponentResource {
  /**
   * The image's id on the receiving engine. The id differs from the original id if the two engines
   * use different image stores. Known once the image is loaded.
   */
  readonly imageId: pulumi.Output<string>;
  /**
   * The image's name on the receiving engine. Unlike the image's id, the name is the same whichever
   * image store the engine uses. Without the argument `repository`, the image gets no name, and
   * this is its id.
   * @internal
   */
  readonly reference: pulumi.Output<string>;

  constructor(name: string, args: ImageCopyArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:ImageCopy", name, {}, componentOptions(opts));
    const { connection, sudo, name: hostName } = args.host;
    const image = pulumi.output(args.image);
    const options = sshOptionsOf(args.host).apply((all) => all.join("\n"));

    const sent = new HostScript(
      `${name}-sent`,
      {
        reaches: args.host,
        script: new URL("copy/send.sh", import.meta.url),
        variables: {
          IMAGE: image,
          NAME: hostName ?? name,
          DESTINATION: pulumi.interpolate`${connection.user ?? "root"}@${connection.host}`,
          SSH_PORT: pulumi.output(connection.port ?? 22).apply(String),
          SSH_OPTIONS: options,
          SUDO: sudo ? "sudo -n" : "",
          MACHINE: vmSerialOf(args.host),
        },
        // Existing Pulumi states record DESTINATION, the SSH user@address, as a replacement
        // trigger, so the trigger stays. `ignoreChanges` below ignores the trigger, because a host
        // whose address changes is still the same host.
        identity: ["DESTINATION"],
        determinedBy: ["IMAGE"],
      },
      childOptions(opts, { parent: this, ignoreChanges: ["triggers[0]"] }),
    );
    const { repository } = args;
    const named =
      repository === undefined ? undefined : image.apply((id) => stackImageName(repository, id));
    const kept = new HostScript(
      `${name}-kept`,
      {
        host: args.host,
        script: named ? KEEP_NAMED : KEEP,
        variables: {
          IMAGE: sent.stdout.apply((text) => text.trim()),
          ...(named && { NAME: named, ...OwnerRecord.write({ owner: stackOwner() }) }),
        },
        determinedBy: ["IMAGE"],
        expected: "sha256:[0-9a-f]{64}",
      },
      childOptions(opts, { parent: this }),
    );

    this.imageId = asImageId(kept.stdout);
    this.reference = named ? gated(named, kept.done) : this.imageId;
    this.registerOutputs({ imageId: this.imageId });
  }
}
