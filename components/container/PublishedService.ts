import type * as pulumi from "@pulumi/pulumi";
import { type After, withAfter } from "../internal/compat/firstRelease.ts";
import { Container, type ContainerArgs, type Publish } from "./Container.ts";

export type { Publish };

export interface PublishedServiceArgs extends Omit<ContainerArgs, "publish"> {
  readonly port: number;
  readonly publish?: Omit<Publish, "containerPort">;
  readonly after?: After;
}

/**
 * @deprecated Use {@link Container}. `PublishedService` is a name from the first release, and is
 * kept for programs that were written for that release.
 */
export class PublishedService extends Container {
  constructor(
    name: string,
    { port, publish, after, ...args }: PublishedServiceArgs,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    super(
      name,
      { ...args, ...(publish && { publish: { ...publish, containerPort: port } }) },
      withAfter(opts, after),
    );
  }
}
