import type * as pulumi from "@pulumi/pulumi";
import type { SshHost } from "../host-script/host.ts";
import type { ComposePlan, PlannedNetwork } from "./plan/types.ts";

/**
 * A site is a Docker engine on which services of a Compose project run, with the settings for that
 * engine.
 */
export interface ComposeSite {
  /**
   * The SSH login for copying mounted files to the engine's host. Undefined if the engine can mount
   * the workstation's files directly.
   */
  readonly ssh?: SshHost | undefined;
  /**
   * The Pulumi resource options for every resource that the Compose project creates on this engine.
   */
  readonly options: pulumi.ComponentResourceOptions;
  readonly publishAddress: pulumi.Input<string>;
  /** Labels for the containers and networks that the Compose project creates on this engine. */
  readonly labels: Readonly<Record<string, string>>;
  /**
   * Declares a resource that copies an image from the workstation's engine to the engine that runs
   * the Compose services, and returns the id of the copied image. If this function is set, images
   * are pulled and built on the workstation's engine.
   */
  readonly copyImage?: (
    name: string,
    image: pulumi.Output<string>,
    opts: pulumi.ComponentResourceOptions,
  ) => pulumi.Output<string>;
}

/** A plan, with the Pulumi side of each of its sites. */
export interface Placement {
  readonly plan: ComposePlan;
  siteOn(host: string | undefined): ComposeSite;
  /**
   * Declares an overlay network for services on several hosts, and returns the network's name.
   * Needed only if the Compose project runs on several engines.
   */
  overlay?(
    name: string,
    network: PlannedNetwork,
    opts: pulumi.ComponentResourceOptions,
  ): pulumi.Input<string>;
}
