import * as pulumi from "@pulumi/pulumi";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { OwnerRecord } from "../internal/state/records/script.ts";
import { type Identity, ownerOf } from "../internal/util/identity.ts";
import { HostScript } from "./HostScript.ts";

export interface EngineIdentityArgs {
  /**
   * The environment's Pulumi project and stack, which are recorded as the owner of its Docker
   * objects and named in error messages.
   */
  readonly identity: Identity;
  /**
   * Address at which the workstation's `docker` command reaches the engine, such as
   * `unix:///var/run/docker.sock`.
   */
  readonly address: pulumi.Input<string>;
}

/**
 * Records the id of the environment's Docker engine, and fails if an update targets a different
 * engine. The error names both engines. The check runs when the address changes, and every resource
 * on the engine must depend on this component. Replace this resource to accept the current engine.
 */
export class EngineIdentity extends pulumi.ComponentResource {
  constructor(name: string, args: EngineIdentityArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:EngineIdentity", name, {}, componentOptions(opts));

    new HostScript(
      name,
      {
        script: new URL("identity/identity.sh", import.meta.url),
        variables: {
          ...OwnerRecord.write({ owner: ownerOf(args.identity) }),
          ADDRESS: args.address,
        },
        previousOutput: true,
      },
      childOptions(opts, { parent: this }),
    );

    this.registerOutputs({});
  }
}
