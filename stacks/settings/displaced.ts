import {
  nameIn,
  REMOTE_COMMAND,
  type StoredResource,
  SwarmNodeRecord,
} from "../../components/internal/index.ts";
import { checkedLabs } from "../compat/firstRelease.ts";
import { LAB_TYPE } from "../labs/index.ts";
import { nodeNames } from "./practiceNodes.ts";
import type { Config } from "./resolved.ts";

/** A stack's resolved settings, plus the names of the settings that the user has set explicitly. */
export interface StackConfig extends Config {
  /** The settings that the user has set, such as `ports` and `ports.host`. Presets don't count. */
  readonly given: readonly string[];
}

/**
 * True if `labs` is not set, which may mean that the settings file was lost. If the file is
 * missing, empty or a dangling symlink, Pulumi passes no settings, and the program cannot
 * distinguish that case from a user who wants the defaults.
 */
const reliesOnDefaults = ({ given }: StackConfig): boolean => !given.includes("labs");

/**
 * Returns an error message if the settings file may be lost and the default settings would delete
 * parts of a running environment. Returns undefined otherwise.
 */
export function lostSettingsProblem(
  config: StackConfig,
  state: readonly StoredResource[],
): string | undefined {
  if (!reliesOnDefaults(config)) return undefined;
  const lost = [
    ...displacedLabs(config, state),
    ...displacedHosts(config, state),
    ...displacedSwarm(config, state),
  ];
  if (lost.length === 0) return undefined;
  return (
    `stacks/Pulumi.${config.identity.stack}.yaml is missing or does not set dockernet:labs, and the defaults would delete ` +
    `${lost.join(", ")}. Restore the file, or set dockernet:labs if you want this change`
  );
}

const namesOf = (state: readonly StoredResource[], ...types: readonly string[]): string[] =>
  state.filter(({ type }) => types.includes(type)).map(({ urn }) => nameIn(urn));

function displacedLabs({ labs }: StackConfig, state: readonly StoredResource[]): string[] {
  const components = namesOf(state, LAB_TYPE);
  const running = components.length > 0 ? components : checkedLabs(state);
  return running
    .filter((name) => !labs.some((lab) => lab === name))
    .map((name) => `the lab ${name}`);
}

function displacedHosts({ given, nodes }: StackConfig, state: readonly StoredResource[]): string[] {
  if (given.includes("hosts")) return [];
  const practiceNodes = namesOf(
    state,
    "dockernet:index:PracticeNode",
    "dockernet:index:PracticeVm",
  );
  if (practiceNodes.length === 0) {
    const ownHosts = namesOf(state, REMOTE_COMMAND).flatMap((name) => name.split("@")[1] ?? []);
    return [...new Set(ownHosts)].map((name) => `the resources on the host ${name}`);
  }
  if (given.includes(nodes.lab)) return [];
  const kept = nodeNames(nodes.count);
  return practiceNodes
    .filter((name) => !kept.includes(name))
    .map((name) => `the practice node ${name}`);
}

/**
 * Lists the running swarm among the things that the default settings would delete, if the swarm's
 * address pool differs from the default pool. Changing the pool recreates the swarm.
 */
function displacedSwarm(
  { given, labs, settings }: StackConfig,
  state: readonly StoredResource[],
): string[] {
  if (!labs.includes("swarm") || given.includes("swarm")) return [];
  const other = SwarmNodeRecord.readAll(state)
    .flatMap(({ pools }) => pools)
    .find((pool) => pool !== settings.swarm.pool);
  return other === undefined ? [] : [`the swarm with the pool ${other}`];
}
