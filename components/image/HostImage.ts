import * as pulumi from "@pulumi/pulumi";
import { engineChainKey, lastInChain } from "../host/engine/dependencyChain.ts";
import { HostScript, type SshHost } from "../host/HostScript.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { asImageId } from "../internal/pulumi/imageIds.ts";
import { stackOwner } from "../internal/pulumi/ownLabels.ts";
import { OwnerRecord } from "../internal/state/records/script.ts";
import { stackImageName } from "./on-host/ownName.ts";

export interface HostImageArgs {
  /** The host whose engine pulls or builds the image. */
  readonly host: SshHost;
  /** The last part of the image's name, in lower case. Must be unique per host and stack. */
  readonly repository: string;
  /**
   * The reference of the image to pull. A build uses the pulled image as its base, through the
   * build argument `BASE`.
   */
  readonly pulled: string;
  /**
   * The build context, as the contents of small text files by file name. A file name must not
   * contain spaces or slashes. The files are recorded in the Pulumi state.
   * @default - none: nothing is built, and the pulled image is the result
   */
  readonly files?: Readonly<Record<string, string>>;
  /** Advice that is appended to the error message if the host cannot pull or build the image. */
  readonly advice: string;
}

/**
 * Time limit for pulling or building an image. The limit is long because a slow host may install
 * packages for several images at once.
 */
const TIMEOUT_SEC = 1800;

/**
 * An image that a host pulls or builds itself, for the host's CPU architecture. No input depends on
 * the workstation. Deleting this resource removes the image, unless the image has another name or a
 * container uses it.
 */
export class HostImage extends pulumi.ComponentResource {
  /** The image's id on the host's engine. Known once the image exists. */
  readonly imageId: pulumi.Output<string>;
  /** The image's name. Unlike the id, the name is the same on all hosts. */
  readonly reference: pulumi.Output<string>;

  constructor(name: string, args: HostImageArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:HostImage", name, {}, componentOptions(opts));
    const { host, repository, pulled, files = {}, advice } = args;
    const reference = stackImageName(repository, { pulled, files });
    const script = new HostScript(
      `${name}-image`,
      {
        host,
        script: new URL("on-host/image.sh", import.meta.url),
        variables: {
          NAME: reference,
          ...OwnerRecord.write({ owner: stackOwner() }),
          PULLED: withoutNeedlessTag(pulled),
          FILES: encoded(files),
          ADVICE: advice,
        },
        determinedBy: ["NAME"],
        timeoutSec: TIMEOUT_SEC,
        expected: "sha256:[0-9a-f]{64}",
      },
      // Build the image only after the earlier resources that may restart the host's Docker engine.
      // A build blocks engine restarts, so those resources would otherwise have to wait for the
      // build.
      childOptions(opts, { parent: this, dependsOn: lastInChain(engineChainKey(host)) }),
    );

    this.imageId = asImageId(script.stdout);
    this.reference = gated(reference, script.done);
    this.registerOutputs({ imageId: this.imageId, reference: this.reference });
  }
}

/**
 * Removes the tag from an image reference that also has a digest. The digest alone selects the
 * image, and the host's owner may use the tag for a different image.
 */
const withoutNeedlessTag = (reference: string): string => reference.replace(/:[^:/@]+@/, "@");

const encoded = (files: Readonly<Record<string, string>>): string =>
  Object.entries(files)
    .map(([name, text]) => `${name} ${Buffer.from(text).toString("base64")}`)
    .sort()
    .join("\n");
