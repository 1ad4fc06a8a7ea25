import { machineOf } from "../../components/host/index.ts";
import {
  hostNameOf,
  nameIn,
  REMOTE_COMMAND,
  type StoredResource,
  SwarmNodeRecord,
} from "../../components/internal/index.ts";
import { checkedLabs } from "../compat/firstRelease.ts";
import { LAB_TYPE } from "../labs/index.ts";
import { lastOutputs } from "./lastOutputs.ts";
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

/** True if a file of the repository may have taken the place of the user's own file. */
const isShippedOverOwn = ({ isShipped }: StackConfig, state: readonly StoredResource[]): boolean =>
  isShipped && lastOutputs(state)?.isShipped !== true;

/**
 * Returns an error message if the user's settings file may be lost, and the default or shipped
 * settings would delete parts of a running environment. Returns undefined otherwise.
 */
export function lostSettingsProblem(
  config: StackConfig,
  state: readonly StoredResource[],
): string | undefined {
  const file = `stacks/Pulumi.${config.identity.stack}.yaml`;
  if (isShippedOverOwn(config, state)) {
    // No setting in that file counts as the user's wish.
    const lost = displacedBy({ ...config, given: [] }, state);
    if (lost.length === 0) return undefined;
    return (
      `${file} comes with dockernet, but the environment runs with other settings, and the file would delete ` +
      `${lost.join(", ")}. Restore your own file, or remove dockernet:shipped if you want this change`
    );
  }
  const lost = reliesOnDefaults(config) ? displacedBy(config, state) : [];
  if (lost.length === 0) return undefined;
  return (
    `${file} is missing or does not set dockernet:labs, and the defaults would delete ` +
    `${lost.join(", ")}. Restore the file, or set dockernet:labs if you want this change`
  );
}

const displacedBy = (config: StackConfig, state: readonly StoredResource[]): string[] => [
  ...displacedLabs(config, state),
  ...displacedHosts(config, state),
  ...displacedSwarm(config, state),
];

const namesOf = (state: readonly StoredResource[], ...types: readonly string[]): string[] =>
  state.filter(({ type }) => types.includes(type)).map(({ urn }) => nameIn(urn));

function displacedLabs({ labs }: StackConfig, state: readonly StoredResource[]): string[] {
  const components = namesOf(state, LAB_TYPE);
  const running = components.length > 0 ? components : checkedLabs(state);
  return running
    .filter((name) => !labs.some((lab) => lab === name))
    .map((name) => `the lab ${name}`);
}

function displacedHosts(config: StackConfig, state: readonly StoredResource[]): string[] {
  const { given, hosts, nodes } = config;
  if (given.includes("hosts")) return [];
  const practiceNodes = namesOf(
    state,
    "dockernet:index:PracticeNode",
    "dockernet:index:PracticeVm",
  );
  if (practiceNodes.length === 0) {
    const displaced = state.filter((each) => each.type === REMOTE_COMMAND && !isKept(each, hosts));
    const names = new Set(displaced.flatMap((each) => hostNameOf(each) ?? []));
    return [...names].map((name) => `the resources on the host ${name}`);
  }
  if (given.includes(nodes.lab)) return [];
  const kept = hosts.length === 0 ? nodeNames(nodes.count) : [];
  return practiceNodes
    .filter((name) => !kept.includes(name))
    .map((name) => `the practice node ${name}`);
}

/** True if the settings still have a script's host, under its name and at its address. */
const isKept = (script: StoredResource, hosts: StackConfig["hosts"]): boolean =>
  hosts.some(
    ({ name, ssh }) => name === hostNameOf(script) && ssh.address === machineOf(script)?.address,
  );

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
