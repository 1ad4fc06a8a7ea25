import type * as pulumi from "@pulumi/pulumi";
import { isPlain } from "../../internal/pulumi/checked.ts";
import { perProgram } from "../../internal/pulumi/sdk.ts";
import type { Host, SshHost } from "../machines/host.ts";

/** A `DockerEngine` of the program. */
export interface Installation {
  readonly name: string;
  readonly resource: pulumi.Resource;
  /** Unknown in a preview that has yet to run the installation. */
  readonly version: pulumi.Output<string>;
}

const installations = perProgram(() => new Map<unknown, Installation>());

/** A program may describe a host twice, and programs in other languages always do. */
function keysOf({ resource, connection, name }: SshHost): unknown[] {
  const endpoint = [connection.host, connection.port ?? 22, connection.hostKey];
  const keys = [resource, connection, isPlain(endpoint) && JSON.stringify(endpoint), name];
  return keys.filter(Boolean);
}

export function noteInstallation(host: Host, installation: Installation): void {
  if (host.kind === "local") return;
  for (const key of keysOf(host)) installations().set(key, installation);
}

/** Returns the `DockerEngine` that the program has declared for a host so far. */
export function installationOn(host: Host): Installation | undefined {
  if (host.kind === "local") return undefined;
  return keysOf(host)
    .map((key) => installations().get(key))
    .find(Boolean);
}
