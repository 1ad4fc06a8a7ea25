import {
  environmentSizeProblem,
  type ProcessTexts,
  portCountProblem,
  processSizeProblem,
} from "../../container/args/limits.ts";
import { publishedPortsOf, replicasOf, runningServices } from "../model/services.ts";
import type { ComposeModel, Service } from "../model/types.ts";

// Refuses Compose projects whose preview would take minutes or gigabytes of memory, or whose
// containers could not start.

const MAX_COMPOSE_CONTAINERS = 500;
const MAX_PROJECT_PORTS = 4096;

export const processTextsOf = ({
  environment,
  entrypoint,
  command,
  healthcheck,
}: Service): ProcessTexts => ({
  environment,
  entrypoint,
  command,
  healthcheck: healthcheck?.test,
});

export function sizeProblems(model: ComposeModel): string[] {
  const problems: string[] = [];
  let containerCount = 0;
  let portCount = 0;
  for (const [name, service] of runningServices(model)) {
    containerCount += replicasOf(service);
    portCount += replicasOf(service) * publishedPortsOf(service).length;
    const portProblem = portCountProblem(publishedPortsOf(service).length);
    if (portProblem !== undefined) problems.push(`services.${name}.ports: ${portProblem}`);
    const problem = processSizeProblem(processTextsOf(service));
    if (problem !== undefined) problems.push(`services.${name}.${problem}`);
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

/** Compose gets the argument `variables` in its environment, so Linux limits those variables too. */
export function givenSizeProblems(variables: Readonly<Record<string, string>>): string[] {
  const problem = environmentSizeProblem(variables);
  return problem === undefined ? [] : [`variables: ${problem}`];
}
