import { machineOf, nameOfMachine, onMachine, resourcesOn } from "../../components/host/index.ts";
import {
  errorTail,
  type Finding,
  type HostShell,
  type InspectedContainer,
  type InspectedNetwork,
  inspectObjects,
  LOCAL_SHELL,
  providerShell,
  runCommand,
  type ScriptShell,
  type Settings,
  type StoredResource,
  unlessGone,
} from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { logIn, parseDestination } from "../hosts/ownSsh.ts";
import { removeContainer, STOP_MS } from "./removeContainer.ts";
import { step } from "./step.ts";

export interface EngineAccess {
  readonly name: string;
  run(command: readonly string[]): Promise<string>;
}

const runIn = (shell: ScriptShell, command: readonly string[]): Promise<string> =>
  runCommand(shell, command, { timeoutMs: STOP_MS });

const through = (name: string, shell: HostShell): EngineAccess => ({
  name,
  run: (command) => runIn(shell, command),
});

/** Reaches the engine of a Docker provider. `provider` and `state` are in plain text. */
export function engineOfProvider(
  provider: StoredResource,
  state: readonly StoredResource[],
): EngineAccess {
  const machine = machineOf(provider);
  if (!machine)
    return through("the engine", providerShell(provider.outputs as Settings, process.env));
  // A provider may name a key file of another workstation, while a script's login has the key.
  const logins = resourcesOn(machine, state).flatMap((each) => machineOf(each) ?? []);
  const withKey = logins.find(
    ({ access }) => machine.hostKey && "login" in access && access.login.privateKey,
  );
  return {
    name: nameOfMachine(machine, state),
    run: (command) => onMachine(withKey ?? machine, (shell) => runIn(shell, command)),
  };
}

/** Reaches hosts as the user's `ssh` does, or without hosts the engine of the user's `docker`. */
export async function enginesAt(hosts: readonly string[]): Promise<EngineAccess[]> {
  if (hosts.length === 0) return [through("the engine", LOCAL_SHELL)];
  const engines: EngineAccess[] = [];
  for (const host of new Set(hosts)) {
    const { shell } = await logIn(host, parseDestination(host));
    engines.push(through(host, shell));
  }
  return engines;
}

export interface EngineObjects {
  readonly containers: readonly InspectedContainer[];
  readonly networks: readonly InspectedNetwork[];
}

export async function objectsOn({ name, run }: EngineAccess): Promise<EngineObjects> {
  const all = async (kind: "container" | "network", option: string) => {
    const ids = await run(["docker", kind, "ls", "--quiet", option]);
    return JSON.parse(await inspectObjects(run, kind, ids.split("\n").filter(Boolean)));
  };
  try {
    return {
      containers: await all("container", "--all"),
      networks: await all("network", "--filter=scope=local"),
    };
  } catch (error) {
    throw new LabError(`cannot list the containers of ${name}: ${errorTail(error, 1)}`);
  }
}

/** Returns steps that remove objects which the state lacks. Volumes always stay. */
export function removalSteps(
  { name, run }: EngineAccess,
  { containers, networks }: EngineObjects,
): Finding[] {
  const ofContainers = containers.map(({ Id, Name, State }) =>
    step({
      id: "unrecorded",
      what: `the state lacks the container ${Name.slice(1)} on ${name}`,
      caution:
        State.Status === "running"
          ? "the container runs, and stops serving until the next pulumi up"
          : undefined,
      fix: `stops and removes ${Name.slice(1)}, and keeps its volumes`,
      repair: () => removeContainer(run, Id),
    }),
  );
  const ofNetworks = networks.map(({ Id, Name }) =>
    step({
      id: "unrecorded",
      what: `the state lacks the network ${Name} on ${name}`,
      fix: `removes ${Name}`,
      repair: () => unlessGone("network", run(["docker", "network", "rm", Id])),
    }),
  );
  return [...ofContainers, ...ofNetworks];
}

export const membersOf = (
  { Name }: InspectedNetwork,
  { containers }: EngineObjects,
): InspectedContainer[] =>
  containers.filter(({ NetworkSettings }) => NetworkSettings.Networks?.[Name]);
