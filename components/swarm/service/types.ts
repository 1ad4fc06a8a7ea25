import type * as pulumi from "@pulumi/pulumi";
import type { SwarmNode } from "../cluster/settings.ts";
import type { SwarmServiceArgs } from "./args.ts";

export interface Service {
  readonly component: pulumi.Resource;
  readonly name: string;
  readonly args: SwarmServiceArgs;
  readonly opts: pulumi.ComponentResourceOptions | undefined;
  /** The nodes of the swarm, if the program declares the swarm. */
  readonly declared: readonly SwarmNode[];
}
