import { hostId } from "../../../components/lib/util/nodeId.ts";
import { nameInTopology } from "../../hosts/containers.ts";
import { type Finding, problem } from "../../hosts/finding.ts";
import { listeners } from "../../hosts/listeners.ts";
import { observe } from "../../hosts/observe.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { containerFaults } from "./container.ts";
import type { EnvironmentContext, EnvironmentHost } from "./context.ts";
import { hostFaults } from "./host.ts";
import { judged } from "./unseen.ts";

/** A container that a port of its host leads to, as the engine shows it. */
export const behind = async ({ session }: ObservedHost, port: number) =>
  [...(await observe(session).containers()).values()].flatMap((container) =>
    container.published.flatMap((published) => {
      const [, address = "", number, inside = ""] = /^(.*):(\d+)->(.*)$/.exec(published) ?? [];
      return Number(number) === port ? [{ container, address, inside }] : [];
    }),
  );

/** The containers that the state publishes at a port of a host. */
export const meantAt = (
  { outputs: { topology } }: EnvironmentContext,
  { on }: ObservedHost,
  port: number,
) =>
  topology.links.flatMap(({ kind, from, to, facts }) => {
    const [outside, container] = [from, to].map((id) =>
      topology.nodes.find((node) => node.id === id),
    );
    return kind === "publish" &&
      outside?.in === hostId(on) &&
      container &&
      outside.facts.port === String(port)
      ? [{ container: container.name, outside: outside.name, inside: facts.port ?? "" }]
      : [];
  });

export async function portFaults(
  context: EnvironmentContext,
  host: EnvironmentHost,
  port: number,
): Promise<Finding[]> {
  const meant = meantAt(context, host, port);
  if (meant.length === 0) return [];
  const down = await hostFaults(host);
  if (down.length > 0) return down;
  const found = await behind(host, port);
  const taken = found.length === 0 ? await judged(host, takenFaults(host, port)) : [];
  const faults = await Promise.all(
    meant.map(({ container }) => containerFaults(context, host, container)),
  );
  return [
    ...taken,
    ...found
      .filter(
        ({ container }) => !meant.some((each) => each.container === nameInTopology(container)),
      )
      .map((each) =>
        problem(
          "port-elsewhere",
          `port ${each.address}:${port} leads to ${each.container.name}, but the state says otherwise`,
        ),
      ),
    ...faults.flat(),
  ];
}

const takenFaults = async ({ session, name }: ObservedHost, port: number): Promise<Finding[]> =>
  (await listeners(session, port)).map((program) =>
    problem(
      "port-taken",
      `port ${port} of ${name} is held by ${program}, not by the lab's container`,
    ),
  );
