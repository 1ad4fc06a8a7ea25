import { environmentSizeProblem, portCountProblem } from "../../container/args/limits.ts";
import { publishedPortsOf, replicasOf, runningServices } from "../model/services.ts";
import type { ComposeModel } from "../model/types.ts";

// Refuses Compose projects whose preview would take minutes, or gigabytes of memory.

const MAX_COMPOSE_CONTAINERS = 500;
const MAX_PROJECT_PORTS = 4096;

export function sizeProblems(model: ComposeModel): string[] {
  const problems: string[] = [];
  let containerCount = 0;
  let portCount = 0;
  for (const [name, service] of runningServices(model)) {
    containerCount += replicasOf(service);
    portCount += replicasOf(service) * publishedPortsOf(service).length;
    const portProblem = portCountProblem(publishedPortsOf(service).length);
    if (portProblem !== undefined) problems.push(`services.${name}.ports: ${portProblem}`);
    const problem = environmentSizeProblem(service.environment ?? {});
    if (problem !== undefined) problems.push(`services.${name}.environment: ${problem}`);
  }
  if (containerCount > MAX_COMPOSE_CONTAINERS) {
    problems.push(
      `services: expected at most ${MAX_COMPOSE_CONTAINERS} containers, got ${containerCount}. ` +
        "Split the project, or lower its replicas",
    );
  }
  const totalProblem = portCountProblem(portCount, MAX_PROJECT_PORTS);
  if (totalProblem !== undefined && problems.length === 0)
    problems.push(`services: ${totalProblem}`);
  return problems;
}
