import { RunError } from "@pulumi/pulumi/errors.js";
import { ComposeError, findCompose } from "../../components/compose/command.ts";
import { readMountedFiles } from "../../components/compose/mountedFiles.ts";
import {
  type Project,
  readProject,
  throwIfComposeProblems,
} from "../../components/compose/readProject.ts";
import {
  changeProblems,
  PROJECT_TYPE,
  previousProjectStateOf,
  recordOf,
} from "../../components/compose/record.ts";
import { runningServices } from "../../components/compose/services.ts";
import { CHECKOUT_COMPOSE, PROJECT } from "../../toolchain/environment.ts";
import { expectationProblems } from "../labs/app/expectations.ts";
import { hostOfService } from "../labs/app/networks.ts";
import { servicePlacementProblems } from "../labs/app/problems.ts";
import type { ExistingResource } from "./lastOutputs.ts";
import { hostsOf, machineOf } from "./placement.ts";
import type { Config } from "./resolved.ts";

/**
 * Reads the Compose project of the lab `app` and adds the project to the config. Throws a RunError
 * for every problem that can be detected without contacting a Docker engine.
 */
export function withApplication(config: Config, state: readonly ExistingResource[]): Config {
  if (!config.labs.includes("app")) return config;
  try {
    return { ...config, application: checkedProject(config, state) };
  } catch (error) {
    if (error instanceof ComposeError) throw new RunError(`app: ${error.message}`);
    throw error;
  }
}

function checkedProject(config: Config, state: readonly ExistingResource[]): Project {
  const settings = config.settings.app;
  const command = findCompose([CHECKOUT_COMPOSE]);
  if (!command) {
    throw new ComposeError(
      `Docker Compose 2 or newer was not found. Install it: npm run setup -- ${config.identity.stack}`,
    );
  }
  const project = readProject(settings, command, PROJECT);
  throwIfComposeProblems(
    servicePlacementProblems(project, settings, config.labs.includes("swarm")),
  );
  throwIfComposeProblems(expectationProblems(project.model, settings.expect));

  const services = runningServices(project.model).map(([name]) => name);
  for (const host of hostsOf(config, "app") ?? []) {
    // Discard the result: readMountedFiles is called only because it throws if the files that the
    // Compose services mount are too large to copy to the host.
    readMountedFiles(
      project,
      services.filter((service) => hostOfService(settings, service) === host),
    );
  }

  const placeOf = (service: string) => {
    const host = hostOfService(settings, service);
    return { host, machine: host && machineOf(config, host) };
  };
  const urns = state.filter(({ type }) => type === PROJECT_TYPE).map(({ urn }) => urn);
  throwIfComposeProblems(
    changeProblems(project, recordOf(project, placeOf), previousProjectStateOf(urns, state)),
  );
  return project;
}
