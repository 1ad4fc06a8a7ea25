import { type Finding, hostId, problem } from "../../../components/internal/index.ts";
import { nameInTopology } from "../../hosts/containers.ts";
import { listeners } from "../../hosts/listeners.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { containerFaults } from "./container.ts";
import type { EnvironmentContext, EnvironmentHost } from "./context.ts";
import { hostFaults } from "./host.ts";
import { findingsOrSkipped } from "./unseen.ts";

/** Returns the containers that currently publish a host port, according to the Docker engine. */
export const containersPublishingPort = async ({ session }: ObservedHost, port: number) =>
  [...(await session.containers()).values()].flatMap((container) =>
    container.published.flatMap((published) => {
      const [, address = "", hostPort, inside = ""] = /^(.*):(\d+)->(.*)$/.exec(published) ?? [];
      return Number(hostPort) === port ? [{ container, address, inside }] : [];
    }),
  );

/** Returns the containers that should publish a host port, according to the Pulumi state. */
export const expectedPortPublishers = (
  { outputs: { topology } }: EnvironmentContext,
  { on }: ObservedHost,
  port: number,
) =>
  topology.links.flatMap(({ kind, from, to, facts }) => {
    const outside = topology.nodes.find((node) => node.id === from);
    const container = topology.nodes.find((node) => node.id === to);
    if (kind !== "publish" || outside?.in !== hostId(on) || !container) return [];
    if (outside.facts.port !== String(port)) return [];
    return [{ container: container.name, outside: outside.name, inside: facts.port ?? "" }];
  });

export async function portFaults(
  context: EnvironmentContext,
  host: EnvironmentHost,
  port: number,
): Promise<Finding[]> {
  const expected = expectedPortPublishers(context, host, port);
  if (expected.length === 0) return [];
  const down = await hostFaults(host);
  if (down.length > 0) return down;
  const found = await containersPublishingPort(host, port);
  const taken = found.length === 0 ? await findingsOrSkipped(host, takenFaults(host, port)) : [];
  const faults = await Promise.all(
    expected.map(({ container }) => containerFaults(context, host, container)),
  );
  const unexpected = found.filter(
    ({ container }) => !expected.some((each) => each.container === nameInTopology(container)),
  );
  const wrongContainers = unexpected.map((each) =>
    problem(
      "port-elsewhere",
      `port ${each.address}:${port} leads to ${each.container.name}, ` +
        "but the state records a different container",
    ),
  );
  return [...taken, ...wrongContainers, ...faults.flat()];
}

const takenFaults = async ({ session, name }: ObservedHost, port: number): Promise<Finding[]> =>
  (await listeners(session, port)).map((program) =>
    problem(
      "port-taken",
      `port ${port} of ${name} is held by ${program}, not by the lab's container`,
    ),
  );
