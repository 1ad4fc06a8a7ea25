import type * as pulumi from "@pulumi/pulumi";
import type { SshHost } from "../host-script/host.ts";
import type { ComposeModel, Network } from "./model.ts";
import type { Project } from "./readProject.ts";
import { networkKeysOf, runningServices } from "./services.ts";

/**
 * A site is a Docker engine on which services of a Compose project run, with the settings for that
 * engine.
 */
export interface ComposeSite {
  /**
   * The name of the Docker engine's host. Set only if the lab `app` has assigned the Compose
   * services to hosts.
   */
  readonly host?: string | undefined;
  /**
   * An id of the machine that runs the Docker engine. A different machine may take over a host
   * name, so this id is used to detect that Compose services have moved.
   */
  readonly machine?: string | undefined;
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

/** Describes how the lab `app` distributes the services of a Compose project over hosts. */
export interface Placement {
  readonly project: Project;
  /**
   * Returns the site (a Docker engine with its settings) on which a Compose service runs. All
   * services on one host get the same object, so sites can be compared by identity.
   */
  siteOf(service: string): ComposeSite;
  /**
   * Declares an overlay network for services on several hosts, and returns the network's name.
   * Needed only if the Compose project runs on several engines.
   */
  overlay?(
    name: string,
    network: Network,
    opts: pulumi.ComponentResourceOptions,
  ): pulumi.Input<string>;
}

/**
 * Returns a map from each network's Compose key to the distinct engines or hosts on which the
 * network's services run. `placeOf` gives a service's engine or host. Networks without services are
 * left out.
 */
export function placesByNetwork<Place>(
  model: ComposeModel,
  placeOf: (service: string) => Place,
): Map<string, Place[]> {
  const places = new Map<string, Place[]>();
  for (const [name, service] of runningServices(model)) {
    for (const key of networkKeysOf(service)) {
      const distinct = new Set(places.get(key));
      distinct.add(placeOf(name));
      places.set(key, [...distinct]);
    }
  }
  return places;
}
