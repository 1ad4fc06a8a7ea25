import * as pulumi from "@pulumi/pulumi";
import { Container, type ContainerArgs } from "./Container.ts";
import { type After, withAfter } from "./compat/firstRelease.ts";
import type { RemoteEngine } from "./RemoteEngine.ts";

export type NetworkChoice = "bridge" | "none" | "host" | { readonly network: pulumi.Input<string> };

export interface LabContainerArgs extends Omit<ContainerArgs, "network" | "publish"> {
  readonly network: NetworkChoice;
  readonly engine?: RemoteEngine;
  readonly after?: After;
}

/**
 * @deprecated Use {@link Container}. `LabContainer` is the name from the first release, and is kept
 * for programs that were written for that release.
 */
export class LabContainer extends Container {
  constructor(
    name: string,
    { network, engine, after, ...args }: LabContainerArgs,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const joined = typeof network === "string" ? network : network.network;
    super(
      name,
      { ...args, network: joined },
      withAfter(pulumi.mergeOptions(engine?.options, opts), after),
    );
  }
}
