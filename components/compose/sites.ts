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
  /** The name of the engine's host. Set only if a lab has placed the services. */
  readonly host?: string | undefined;
  /**
   * Identifies the machine that the site's host name refers to, so that a move to another machine
   * is detected.
   */
  readonly machine?: string | undefined;
  /**
   * The SSH login for copying mounted files to the engine's host. Undefined if the engine can mount
   * the workstation's files directly.
   */
  readonly ssh?: SshHost | undefined;
  /** The Pulumi resource options for every resource on the site's engine. */
  readonly options: pulumi.ComponentResourceOptions;
  readonly publishAddress: pulumi.Input<string>;
  /** Labels for the containers and networks on the site's engine. */
  readonly labels: Readonly<Record<string, string>>;
  /**
   * Declares the copy of an image from the workstation's engine to the site's engine, and returns
   * the id of the copied image. If this function is set, images are pulled and built on the
   * workstation's engine.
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
   * Returns the site on which a service runs. All services on one host get the same object, so
   * sites can be compared by identity.
   */
  siteOf(service: string): ComposeSite;
  /**
   * Declares an overlay network for services on several hosts, and returns the network's name.
   * Needed only if the project has several sites.
   */
  overlay?(
    name: string,
    network: Network,
    opts: pulumi.ComponentResourceOptions,
  ): pulumi.Input<string>;
}

/**
 * Returns a map from each network's Compose key to the distinct places (sites or hosts) where the
 * network's services run. Networks without services are left out.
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
