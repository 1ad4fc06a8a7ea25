import * as pulumi from "@pulumi/pulumi";
import { PROBE_IMAGES_TYPE } from "../settings/lastOutputs.ts";

/**
 * Records in the Pulumi state, for each host, the id of the image in which checks run their probes.
 * The ids are kept out of `OutputRecord`, because `OutputRecord` must be written even if an image
 * fails to build or pull.
 */
export class ProbeImageRecord extends pulumi.ComponentResource {
  constructor(
    name: string,
    images: Readonly<Record<string, pulumi.Output<string>>>,
    opts: pulumi.ComponentResourceOptions,
  ) {
    super(PROBE_IMAGES_TYPE, name, {}, opts);
    this.registerOutputs({ images });
  }
}
