import * as pulumi from "@pulumi/pulumi";
import type { RemoteEngine } from "../host/RemoteEngine.ts";
import { type After, withAfter } from "../internal/compat/firstRelease.ts";
import { Container, type ContainerArgs } from "./Container.ts";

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
