import * as pulumi from "@pulumi/pulumi";
import { PROBE_IMAGES_TYPE } from "../settings/lastOutputs.ts";

/**
 * Records in the Pulumi state, for each host, the id of the image for the temporary containers from
 * which checks test connections. The ids are kept out of the stored copy of the stack's outputs
 * (`OutputRecord`), because that copy must be written even if an image fails to build or pull.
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
