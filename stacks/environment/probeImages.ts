import * as pulumi from "@pulumi/pulumi";
import { PROBE_IMAGES_TYPE } from "../settings/lastOutputs.ts";

/**
 * Records the id of the image in which checks run their probes, for each host. The ids are not in
 * the record of the outputs, because that record must be written even if an image fails.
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
