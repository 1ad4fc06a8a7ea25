import { isAnonymous } from "../../components/host/index.ts";
import {
  COMPOSE_PROJECT,
  CREATOR_LABEL,
  type Finding,
  type InspectedContainer,
  type PendingOperation,
  type Shell,
  type StoredResource,
  sh,
} from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import {
  type EngineAccess,
  type EngineObjects,
  enginesAt,
  membersOf,
  objectsOn,
  removalSteps,
} from "./engines.ts";
import { labelsOf } from "./state.ts";

export interface UnrecordedRequest {
  /** The SSH destinations to search. */
  readonly host?: readonly string[];
  /** The names of the stack's Compose projects. */
  readonly projectName?: readonly string[];
}

const unrecordedContainers = (
  owner: string,
  state: readonly StoredResource[],
  { containers }: EngineObjects,
): InspectedContainer[] =>
  containers.filter(
    ({ Id, Config }) =>
      Config.Labels?.[CREATOR_LABEL] === owner && !state.some((each) => each.id === Id),
  );

const projectOf = ({ Config }: InspectedContainer): string =>
  Config.Labels?.[COMPOSE_PROJECT] ?? "";

/**
 * Returns the names of the Compose projects whose containers may be removed. A container's mark
 * names no backend, so a stack of the same name in another backend may own any project
 * that the state lacks. `command` is the user's command, which the refusal completes.
 */
export function ownProjects(
  owner: string,
  state: readonly StoredResource[],
  engines: readonly EngineObjects[],
  command: Shell,
): string[] {
  const containers = engines.flatMap((objects) => unrecordedContainers(owner, state, objects));
  const found = [...new Set(containers.map(projectOf))].sort();
  const recorded = state.flatMap((each) => labelsOf(each)[COMPOSE_PROJECT] ?? []);
  if (found.every((name) => recorded.includes(name))) return found;
  const commands = found.map((name) => `  ${sh`${command} --project-name ${name}`}`);
  throw new LabError(
    `a stack named ${owner}, perhaps in another backend, has containers of the Compose projects ${found.join(", ")}. ` +
      `Run the command only for a project of this stack:\n${commands.join("\n")}`,
  );
}

/**
 * Returns the containers of Compose projects that `owner` has created and the state lacks, with the
 * bridges that only these containers use. `up` takes volumes, files and overlays over as they are.
 */
export function unrecordedObjects(
  owner: string,
  projects: readonly string[],
  state: readonly StoredResource[],
  objects: EngineObjects,
): EngineObjects {
  const isRecorded = (id: string): boolean => state.some((each) => each.id === id);
  const containers = unrecordedContainers(owner, state, objects).filter((each) =>
    projects.includes(projectOf(each)),
  );
  refuseAnonymousVolumes(containers, state);
  // A bridge does not name its stack, and an external network may be anybody's.
  const networks = objects.networks.filter((network) => {
    const { Id, Name, Labels } = network;
    const members = membersOf(network, objects);
    const isOfProject = members.some(({ Config }) =>
      Name.startsWith(`${Config.Labels?.[COMPOSE_PROJECT]}_`),
    );
    const isOfDockernet = Object.keys(Labels ?? {}).some((key) => key.startsWith("dockernet."));
    return (
      isOfProject &&
      isOfDockernet &&
      !isRecorded(Id) &&
      members.every((each) => containers.includes(each))
    );
  });
  return { containers, networks };
}

/** Only the state knows where an anonymous volume belongs, so a new container would start empty. */
function refuseAnonymousVolumes(
  containers: readonly InspectedContainer[],
  state: readonly StoredResource[],
): void {
  const recorded = JSON.stringify(state.map(({ outputs }) => outputs?.environment));
  const lines = containers.flatMap(({ Name: container, Mounts }) =>
    Mounts.filter(({ Name = "" }) => isAnonymous(Name) && !recorded.includes(Name)).map(
      ({ Name, Destination }) => `  ${container.slice(1)} has ${Name} at ${Destination}`,
    ),
  );
  if (lines.length === 0) return;
  throw new LabError(
    `new containers would start without these anonymous volumes:\n${lines.join("\n")}\n` +
      "Declare each volume that has data in the Compose file, as {name: ID, external: true}, and mount it at that path. " +
      "Then remove these containers with docker stop and docker rm, and run recover again",
  );
}

export async function unrecordedSteps(
  stack: string,
  { host: hosts = [], projectName }: UnrecordedRequest,
  state: readonly StoredResource[],
  operations: readonly PendingOperation[],
): Promise<Finding[]> {
  if (operations.length > 0)
    throw new LabError("the state has pending operations; first run recover without --unrecorded");
  const [, project, name] = stack.split("/");
  if (name === undefined)
    throw new LabError(
      "this backend keeps its stacks without projects; first run pulumi state upgrade",
    );
  const owner = `${project}/${name}`;
  const searched = new Map<EngineAccess, EngineObjects>();
  for (const engine of await enginesAt(hosts)) searched.set(engine, await objectsOn(engine));
  const hostOptions = hosts.flatMap((host) => ["--host", host]);
  const command = sh`npx dockernet recover --stack ${stack} --unrecorded ${hostOptions}`;
  const projects = projectName ?? ownProjects(owner, state, [...searched.values()], command);
  return [...searched].flatMap(([engine, objects]) =>
    removalSteps(engine, unrecordedObjects(owner, projects, state, objects)),
  );
}
