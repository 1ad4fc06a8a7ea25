import type * as pulumi from "@pulumi/pulumi";
import type { Host, RemoteEngine, SshHost } from "../../components/index.ts";
import type { Identity } from "../../components/internal/index.ts";
import type { HostName } from "../topology/parts.ts";
import type { ServiceName } from "./images.ts";

/** A host that labs reach over SSH: either a practice node or one of the user's hosts. */
export interface LabHost {
  readonly name: string;
  /**
   * The host's number, which determines the name and address of the host's overlay container. A
   * host keeps its number across updates.
   */
  readonly number: number;
  /** The address at which the other hosts reach this host. */
  readonly address: string;
  readonly ssh: SshHost;
}

/**
 * Provides images on the hosts' Docker engines. Each image is copied, pulled or built once per
 * host, however many labs use the image, so the image resources belong to no lab.
 */
export interface HostImages {
  /** Returns the id that the image with the given short name, such as `nginx`, has on a host. */
  readonly imageOn: (service: ServiceName, host: LabHost) => pulumi.Output<string>;
  /**
   * Puts a service's image on all the given hosts, and returns one image reference that is valid on
   * every host, as a swarm service requires.
   */
  readonly imageOnAll: (service: ServiceName, hosts: readonly LabHost[]) => pulumi.Output<string>;
}

export interface LabDependencies extends HostImages {
  readonly identity: Identity;
  /** Returns the name on the hosts of a multi-host lab's object that the tutorial calls `base`. */
  readonly nameOnHosts: (base: string) => string;
  readonly hostsOfSingleHostLabs: readonly string[];
  /**
   * The resources that reserve subnets and host ports. Every resource that uses a subnet or a host
   * port must depend on the reservation.
   */
  readonly reservation: pulumi.Resource[];
  /**
   * Returns the id that the image with the given short name has on the workstation's engine. Each
   * image is pulled or built once, however many labs use the image.
   */
  readonly image: (service: ServiceName) => pulumi.Output<string>;
}

/** The host and Docker engine on which a single-host lab runs. */
export interface Site {
  readonly on: HostName;
  /** The host on which the lab's scripts run. */
  readonly host: Host;
  readonly publishAddress: string;
  /** Extra Docker labels for the objects that single-host labs create on this host's engine. */
  readonly labels: Readonly<Record<string, string>>;
  /** Returns the id that the image with the given short name has on this host's Docker engine. */
  readonly image: (service: ServiceName) => pulumi.Output<string>;
  /** Undefined on the workstation. */
  readonly remoteEngine?: () => RemoteEngine;
  /**
   * Returns the Pulumi options for resources on this host's Docker engine. The Docker provider is
   * declared on the first call, so a lab that never calls this function works on a host without
   * Docker.
   */
  readonly engine: () => Partial<RemoteEngine["options"]> & {
    readonly dependsOn: pulumi.Resource[];
  };
}
