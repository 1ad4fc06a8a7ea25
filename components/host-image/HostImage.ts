import * as pulumi from "@pulumi/pulumi";
import { HostScript, type SshHost } from "../host-script/HostScript.ts";
import { childOptions, componentOptions } from "../lib/pulumi/childOptions.ts";
import { engineChainKey, lastInChain } from "../lib/pulumi/dependencyChain.ts";
import { gated } from "../lib/pulumi/gated.ts";
import { asImageId } from "../lib/pulumi/imageIds.ts";
import { ownIdentity } from "../lib/pulumi/ownLabels.ts";
import { ownerOf } from "../lib/util/identity.ts";
import { ownName } from "./ownName.ts";

export interface HostImageArgs {
  /** The host whose engine pulls or builds it. */
  readonly host: SshHost;
  /** The last part of its name, in lower case; unique on that host within the stack. */
  readonly repository: string;
  /** Reference of the image to pull. A build gets it in the argument `BASE`. */
  readonly pulled: string;
  /**
   * The build context: small text files, by names without spaces or slashes. They are stored in the
   * state.
   * @default - none: the pulled image is the result
   */
  readonly files?: Readonly<Record<string, string>>;
  /** What to tell the user if the host cannot pull or build. */
  readonly advice: string;
}

/** A slow host may download and install packages for several images at once. */
const TIMEOUT_SEC = 1800;

/**
 * An image that a host pulls or builds itself, for its own architecture. No input depends on the
 * machine that runs Pulumi. Deleting this resource removes the image, unless it has another name or
 * a container.
 */
export class HostImage extends pulumi.ComponentResource {
  /** Id of the image on that engine. Known once it is there. */
  readonly imageId: pulumi.Output<string>;
  /** Its name, which unlike the id is the same on all hosts. */
  readonly reference: pulumi.Output<string>;

  constructor(name: string, args: HostImageArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:HostImage", name, {}, componentOptions(opts));
    const { host, repository, pulled, files = {}, advice } = args;
    const reference = ownName(repository, { pulled, files });
    const script = new HostScript(
      `${name}-image`,
      {
        host,
        script: new URL("image.sh", import.meta.url),
        variables: {
          NAME: reference,
          OWNER: ownerOf(ownIdentity()),
          PULLED: withoutNeedlessTag(pulled),
          FILES: encoded(files),
          ADVICE: advice,
        },
        determinedBy: ["NAME"],
        timeoutSec: TIMEOUT_SEC,
        expected: "sha256:[0-9a-f]{64}",
      },
      // A restart of the engine would have to wait for the build.
      childOptions(opts, { parent: this, dependsOn: lastInChain(engineChainKey(host)) }),
    );

    this.imageId = asImageId(script.stdout);
    this.reference = gated(reference, script.done);
    this.registerOutputs({ imageId: this.imageId, reference: this.reference });
  }
}

/** A digest alone selects the image, and the host's owner may use the tag for another one. */
const withoutNeedlessTag = (reference: string): string => reference.replace(/:[^:/@]+@/, "@");

const encoded = (files: Readonly<Record<string, string>>): string =>
  Object.entries(files)
    .map(([name, text]) => `${name} ${Buffer.from(text).toString("base64")}`)
    .sort()
    .join("\n");
