import { parseNodeId } from "../../stacks/topology/nodeId.ts";
import { missingNetworks } from "../findings/container.ts";
import { expectedOf } from "../findings/expected.ts";
import type { Finding } from "../observe/finding.ts";
import type { HostSessions } from "../observe/session.ts";
import { hostSessions } from "../observe/sessions.ts";
import type { Outputs } from "../state/outputs.ts";
import { replace } from "../state/pulumi.ts";
import { type Resource, readExport, urnsOf } from "../state/stackExport.ts";
import { stepOn } from "./step.ts";

/** Recreates running containers that are off their networks: an engine that leaves its swarm takes them off, and no refresh sees that. */
export async function detachedSteps(
  environment: string,
  { checks, topology, hosts }: Outputs,
  sessions: HostSessions = hostSessions(hosts),
): Promise<Finding[]> {
  const swarm = new Set(checks.flatMap((check) => (check.kind === "swarmNodes" ? Object.keys(check.expect) : [])));
  const found = topology.nodes.map(async ({ id, kind, name }) => {
    const { on } = parseNodeId(id);
    if (kind !== "container" || on === undefined || !swarm.has(on)) return [];
    const container = (
      await sessions(on)
        .containers()
        .catch(() => undefined)
    )?.get(name);
    const expected = expectedOf(topology, name, on);
    const networks = container?.running && expected ? missingNetworks(container, expected) : [];
    return networks.length === 0 ? [] : [{ id, words: `${name} on ${on} (${networks.join(", ")})` }];
  });
  const detached = (await Promise.all(found)).flat();
  const ids = detached.map(({ id }) => id);
  return stepOn(ids, {
    id: "container-detached",
    what: `containers that are no longer on their networks: ${detached.map(({ words }) => words).join(", ")}`,
    fix: "npx pulumi up --replace recreates them; volumes are kept",
    repair: async () => replace(environment, containerUrns(ids, (await readExport(environment)).resources)),
  });
}

/** The resources that are these containers of the topology. A task's container is none. */
export const containerUrns = (ids: readonly string[], resources: readonly Resource[]): string[] =>
  urnsOf(
    resources
      .filter(({ type }) => type === "docker:index/container:Container")
      .filter(({ outputs, provider }) =>
        ids.map(parseNodeId).some(({ name, on }) => outputs?.name === name && provider?.includes(`::${on}::`)),
      ),
  );
