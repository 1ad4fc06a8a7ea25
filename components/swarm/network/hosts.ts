import type * as pulumi from "@pulumi/pulumi";
import { type Host, isGone } from "../../host/machines/host.ts";
import { declaredNodes } from "../cluster/declaredNodes.ts";
import type { AskedHost } from "./nodeNetworks.ts";

export interface DeclaredOverlay {
  readonly networkName: pulumi.Input<string>;
  readonly manager: Host;
  readonly clusterId: pulumi.Input<string>;
  readonly users?: readonly { readonly host: Host }[];
}

/** A service's task may run on any node, so the hosts include the nodes that are not in `users`. */
export function hostsOf({ manager, clusterId, users = [] }: DeclaredOverlay): AskedHost[] {
  const nameOf = (host: Host, argument: string): string =>
    declaredNodes().get(host)?.nodeName ?? ((host.kind === "ssh" && host.name) || argument);
  const nodes = declaredNodes().ofSwarm(manager, clusterId);
  const hosts: AskedHost[] = [
    { name: nameOf(manager, "the manager"), host: manager, isManager: true },
    ...nodes.map(({ nodeName, host }) => ({ name: nodeName, host })),
    ...users.map(({ host }, index) => ({ name: nameOf(host, `users[${index}]`), host })),
  ];
  const machines = hosts.map(({ host }) => (host.kind === "ssh" ? host.connection : host.kind));
  return hosts.filter(
    ({ host }, index) => !isGone(host) && machines.indexOf(machines[index] ?? "local") === index,
  );
}
