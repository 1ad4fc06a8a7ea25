import type * as pulumi from "@pulumi/pulumi";
import type { SshHost } from "../../host/HostScript.ts";
import { trustIdOf } from "../../host/machines/host.ts";
import type { SshKey } from "../../host/SshKey.ts";
import { gated } from "../../internal/pulumi/gated.ts";

/** The address and keys that are needed to log in to a practice node. */
interface Node {
  readonly hostname: string;
  readonly address: pulumi.Input<string>;
  readonly userKey: SshKey;
  readonly hostKey: SshKey;
  /** An output that resolves once sshd and the node's engine respond. */
  readonly ready: pulumi.Output<unknown>;
}

/**
 * Returns two SSH hosts for one practice node: `host` logs in as root, and `userHost` logs in as
 * the user `lab` and uses sudo. `extraFields` holds the fields that differ between containers and
 * virtual machines.
 */
export function nodeHosts(
  { hostname, address, userKey, hostKey, ready }: Node,
  extraFields: Partial<SshHost>,
): { readonly host: SshHost; readonly userHost: SshHost } {
  // A node's id is random, and a new volume always comes with a new node.
  for (const resource of [extraFields.resource, extraFields.storage]) {
    if (resource) trustIdOf(resource);
  }
  const host = (user: string): SshHost => ({
    kind: "ssh",
    name: hostname,
    connection: {
      host: gated(address, ready),
      user,
      privateKey: userKey.privateKey,
      hostKey: hostKey.publicKey,
    },
    keyFile: userKey.file,
    ...extraFields,
  });
  return { host: host("root"), userHost: { ...host("lab"), sudo: true } };
}
