import type * as pulumi from "@pulumi/pulumi";
import type { Host, SshHost } from "../../components/host-script/HostScript.ts";
import type { Identity } from "../../components/lib/util/identity.ts";
import type { RemoteEngine } from "../../components/RemoteEngine.ts";
import type { HostName } from "../topology/parts.ts";
import type { ServiceName } from "./images.ts";

/** A host that labs reach over SSH. Practice nodes and the user's hosts are treated alike. */
export interface LabHost {
  readonly name: string;
  /** Picks the name and the address of its container on an overlay. It never changes. */
  readonly number: number;
  /** The address at which the other hosts reach it. */
  readonly address: string;
  readonly ssh: SshHost;
}

/**
 * Images on the engines of hosts. Each gets to a host once, however many labs use it, so it belongs
 * to no lab.
 */
export interface HostImages {
  /** The id of a service's image on a host. */
  readonly imageOn: (service: ServiceName, host: LabHost) => pulumi.Output<string>;
  /** One reference to a service's image that is valid on all these hosts, for a swarm. */
  readonly imageOnAll: (service: ServiceName, hosts: readonly LabHost[]) => pulumi.Output<string>;
}

/** What every lab of an environment depends on. */
export interface LabDependencies extends HostImages {
  readonly identity: Identity;
  /** Resources that use a subnet or a host port depend on this. */
  readonly reservation: pulumi.Resource[];
  /** The id of a service's image. Each is pulled or built once, however many labs use it. */
  readonly image: (service: ServiceName) => pulumi.Output<string>;
}

/** Where a single-host lab runs. */
export interface Site {
  readonly on: HostName;
  /** For its scripts. */
  readonly host: Host;
  readonly publishAddress: string;
  /** Labels of what is on its engine. */
  readonly labels: Readonly<Record<string, string>>;
  /** The id of a service's image there. */
  readonly image: (service: ServiceName) => pulumi.Output<string>;
  /** Options for what is on its engine. Only a call needs an engine there. */
  readonly engine: () => Partial<RemoteEngine["options"]> & {
    readonly dependsOn: pulumi.Resource[];
  };
}
