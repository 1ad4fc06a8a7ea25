import type * as pulumi from "@pulumi/pulumi";
import type { SshHost } from "../host-script/host.ts";
import type { ComposeModel, Network } from "./model.ts";
import type { Project } from "./readProject.ts";
import { networkKeysOf, runningServices } from "./services.ts";

/** An engine on which services run. */
export interface ComposeSite {
  /** The name of its host, if a lab has placed services there. */
  readonly host?: string | undefined;
  /** Identifies the machine behind that name. */
  readonly machine?: string | undefined;
  /**
   * The login with which mounted files are copied; undefined if the engine sees the local files.
   */
  readonly ssh?: SshHost | undefined;
  /** Options for what is on the engine. */
  readonly options: pulumi.ComponentResourceOptions;
  readonly publishAddress: pulumi.Input<string>;
  /** Labels for its containers and networks. */
  readonly labels: Readonly<Record<string, string>>;
  /**
   * If set, images are pulled and built on the local engine, and this function declares their copy.
   * It returns the copy's id.
   */
  readonly copyImage?: (
    name: string,
    image: pulumi.Output<string>,
    opts: pulumi.ComponentResourceOptions,
  ) => pulumi.Output<string>;
}

/** How the lab `app` spreads a project over hosts. */
export interface Placement {
  readonly project: Project;
  /** Returns the same object for all services of a host. */
  siteOf(service: string): ComposeSite;
  /**
   * Declares a network for services on several hosts, and returns its name. Needed only with
   * several sites.
   */
  overlay?(
    name: string,
    network: Network,
    opts: pulumi.ComponentResourceOptions,
  ): pulumi.Input<string>;
}

/** The places of the services on each network that has any, by the network's key. */
export function placesByNetwork<Place>(
  model: ComposeModel,
  placeOf: (service: string) => Place,
): Map<string, Place[]> {
  const places = new Map<string, Place[]>();
  for (const [name, service] of runningServices(model)) {
    for (const key of networkKeysOf(service))
      places.set(key, [...new Set([...(places.get(key) ?? []), placeOf(name)])]);
  }
  return places;
}
