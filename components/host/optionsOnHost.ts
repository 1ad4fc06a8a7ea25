import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { perProgram, refusal, valueIfKnown } from "../internal/pulumi/sdk.ts";
import { DOCKER_PROVIDER } from "../internal/state/resource.ts";
import { cached } from "../internal/util/objects.ts";
import { installationOn } from "./engine/installations.ts";
import type { Host, SshHost } from "./machines/host.ts";
import { RemoteEngine } from "./RemoteEngine.ts";

interface Connection {
  readonly host: SshHost;
  readonly engine: RemoteEngine;
}

/** Keyed by the name of the `RemoteEngine`. */
const connections = perProgram(() => new Map<string, Connection>());
const connectionsByHost = perProgram(() => new Map<SshHost, Connection>());

/**
 * Returns the resource options of a component that has the argument `host`. The first call for a
 * host declares the host's `RemoteEngine`, which all components on that host share.
 */
export function optionsOnHost(
  host: Host | undefined,
  opts: pulumi.ComponentResourceOptions | undefined,
): pulumi.ComponentResourceOptions | undefined {
  if (host?.kind !== "ssh") return opts;
  if (opts?.provider && pulumi.resourceType(opts.provider) === DOCKER_PROVIDER)
    throw refusal("expected the argument host or a Docker provider in the options, got both");
  const connection = cached(connectionsByHost(), host, () => connect(host));
  const options = pulumi.mergeOptions(opts, connection.engine.options);
  if (connection.host === host) return options;
  return pulumi.mergeOptions(options, { dependsOn: refuseNamesake(host, connection.host) });
}

function connect(host: SshHost): Connection {
  const name = `engine-of-${nameOf(host)}`;
  return cached(connections(), name, () => ({ host, engine: new RemoteEngine(name, { host }) }));
}

/** Prefers the names that stay when the host's address changes. */
function nameOf(host: SshHost): string {
  const { name, identity, resource, connection } = host;
  const given = name ?? identity ?? (resource && pulumi.resourceName(resource));
  const stable = given ?? installationOn(host)?.name;
  if (stable !== undefined) return stable;
  const { host: address, port = 22 } = connection;
  if (typeof address !== "string" || typeof port !== "number")
    throw refusal("the host's address is an output, so give the host a name or an identity");
  return port === 22 ? address : `${address}-${port}`;
}

/** Rejects if two descriptions with one name are different machines. Otherwise adds no dependency. */
async function refuseNamesake(host: SshHost, first: SshHost): Promise<pulumi.Resource[]> {
  const endpointOf = ({ connection }: SshHost) =>
    valueIfKnown([connection.host, connection.port ?? 22, connection.hostKey]);
  const [own, other] = await Promise.all([endpointOf(host), endpointOf(first)]);
  if (own && other && !isDeepStrictEqual(own, other))
    throw refusal(`two hosts are called ${nameOf(host)}; give each host a name of its own`);
  return [];
}
