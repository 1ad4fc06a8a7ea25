import * as pulumi from "@pulumi/pulumi";
import { type Host, HostScript } from "../host/HostScript.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { stackOwner } from "../internal/pulumi/ownLabels.ts";
import { OwnerRecord } from "../internal/state/records/script.ts";
import { namespaceNameProblem } from "../internal/util/kernelNames.ts";

export interface NetworkNamespaceArgs {
  /**
   * The host to create the namespace on. Scripts on this host must run as root.
   * @default - the host that runs Pulumi
   */
  readonly host?: Host;
  /** Name of the namespace, as `ip netns` shows it. */
  readonly namespace: pulumi.Input<string>;
  /**
   * The namespace's owner mark. If a namespace with the same name exists and has another owner, the
   * update fails and leaves that namespace unchanged.
   * @default - `PROJECT/STACK` of the program
   */
  readonly owner?: pulumi.Input<string>;
}

/**
 * A named network namespace with its loopback interface up, like `ip netns add`. A network
 * namespace is a separate set of interfaces, routes, firewall rules and sockets
 * (network_namespaces(7)). The namespace does not survive a reboot of the host.
 *
 * @example
 * ```ts
 * import { NetworkNamespace } from "dockernet";
 *
 * export const { namespace } = new NetworkNamespace("test1", { namespace: "test1" });
 * ```
 */
export class NetworkNamespace extends pulumi.ComponentResource {
  /** The namespace's name. Known once the namespace exists. */
  readonly namespace: pulumi.Output<string>;

  constructor(name: string, args: NetworkNamespaceArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:NetworkNamespace", name, {}, componentOptions(opts));
    const namespace = checked(this, args.namespace, namespaceNameProblem);

    const script = new HostScript(
      name,
      {
        host: args.host,
        script: new URL("scripts/namespace.sh", import.meta.url),
        variables: {
          NAME: namespace,
          ...OwnerRecord.write({ owner: args.owner ?? stackOwner() }),
        },
        identity: ["NAME", ...OwnerRecord.variables("owner")],
      },
      childOptions(opts, { parent: this }),
    );

    this.namespace = gated(namespace, script.done);
    this.registerOutputs({ namespace: this.namespace });
  }
}
