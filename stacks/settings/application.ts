import { resolve } from "node:path";
import { RunError } from "@pulumi/pulumi/errors.js";
import {
  ComposeError,
  type ComposePlan,
  expectationProblems,
  findCompose,
  type History,
  historyOf,
  markOf,
  OLDEST_COMPOSE,
  PROJECT_TYPE,
  planProject,
  readProject,
  renameProblem,
  type Site,
  throwIfComposeProblems,
  unknownServiceProblems,
  whyOverlay,
} from "../../components/compose/index.ts";
import type { StoredResource } from "../../components/internal/index.ts";
import { CHECKOUT_COMPOSE, PROJECT } from "../../toolchain/environment.ts";
import { LOCAL } from "../values/fields.ts";
import { machineOf, publishAddressOn } from "./placement.ts";
import type { Application, Config } from "./resolved.ts";
import { secretVariablesOf } from "./secretVariables.ts";

/**
 * Reads the Compose project of the lab `app` and adds its plan to the config. Throws a RunError
 * for every problem that can be detected without contacting a Docker engine.
 */
export function withApplication(config: Config, state: readonly StoredResource[]): Config {
  if (!config.labs.includes("app")) return config;
  try {
    return { ...config, application: checkedPlan(config, state) };
  } catch (error) {
    if (error instanceof ComposeError) throw new RunError(`app: ${error.message}`);
    throw error;
  }
}

function checkedPlan(config: Config, state: readonly StoredResource[]): Application {
  const settings = config.settings.app;
  const command = findCompose([CHECKOUT_COMPOSE]);
  if (!command) {
    throw new ComposeError(
      `Docker Compose ${OLDEST_COMPOSE} or newer was not found. Install it: npm run setup -- ${config.identity.stack}`,
    );
  }
  const secretVariables = secretVariablesOf(config);
  const marks = Object.fromEntries(secretVariables.map((name) => [name, markOf("secret", name)]));
  const project = readProject(settings, command, PROJECT, { ...settings.variables, ...marks });
  throwIfComposeProblems(unknownServiceProblems(project.model, settings.placement));
  const history = applicationHistory(state);
  const plan = planProject(project, (service) => siteOf(config, service), settings, history);
  if (!config.labs.includes("swarm")) throwIfComposeProblems(missingSwarmProblems(plan));
  throwIfComposeProblems(expectationProblems(project.model, settings.expect));
  const renamed = renameProblem(plan, history);
  if (renamed) throw new ComposeError(renamed.message);
  const source = {
    files: settings.files.map((file) => resolve(PROJECT, file)),
    envFiles: settings.envFiles.map((file) => resolve(PROJECT, file)),
    composeCommand: command,
  };
  return { ...plan, source, secretVariables };
}

const missingSwarmProblems = ({ networks }: ComposePlan): string[] =>
  networks
    .filter(({ driver }) => driver === "overlay")
    .map(
      (network) =>
        `${whyOverlay(network)}. Add swarm to dockernet:labs, or place these services on one host`,
    );

export function applicationHistory(state: readonly StoredResource[]): History {
  const urns = state.filter(({ type }) => type === PROJECT_TYPE).map(({ urn }) => urn);
  return historyOf(urns, state);
}

function siteOf(config: Config, service: string): Site {
  const { host: defaultHost, placement } = config.settings.app;
  const host = Object.hasOwn(placement, service) ? placement[service] : defaultHost;
  if (host === undefined || host === LOCAL) {
    const access = config.engine.startsWith("unix:") ? "local" : "api";
    return { access, publishAddress: config.publishAddress };
  }
  const publishAddress = publishAddressOn(config, host);
  return { host, machine: machineOf(config, host), access: "ssh", publishAddress };
}
