import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { exposeWarnings } from "../model/endpoints.ts";
import { runningServices } from "../model/services.ts";
import type { ComposeModel } from "../model/types.ts";
import { type Bind, readBinds } from "./binds.ts";
import {
  type ComposeCall,
  type ComposeCommand,
  ComposeError,
  type ComposeOutput,
  composeConfig,
} from "./command.ts";
import {
  type EnvFile,
  encodingProblems,
  envFileSizeProblems,
  garbledPaths,
  garbledValueWarning,
  labelFiles,
  serviceEnvFiles,
} from "./envFiles.ts";
import { unsupportedKeys } from "./keys.ts";
import { givenSizeProblems, sizeProblems } from "./limits.ts";
import { parseModel } from "./parseModel.ts";
import { type ServiceFiles, serviceFiles } from "./serviceFiles.ts";
import { unsupportedValues } from "./values.ts";
import {
  isAboutUnsetVariable,
  secretAndConfigVariables,
  unsetVariableProblems,
  unsetVariablesIn,
  unsetVariableWarnings,
} from "./variables/lookUp.ts";
import {
  misplacedMarkProblems,
  rejectedMarkProblems,
  variableProblems,
} from "./variables/marks.ts";
import { secretsOfProject } from "./variables/secrets.ts";

const MAX_SHOWN_PROBLEMS = 1000;

/**
 * Selects the Compose project to read. The fields correspond to the options of `docker compose`.
 */
export interface ComposeSource {
  /**
   * The Compose files, absolute or relative to the folder of Pulumi.yaml. Later files override
   * earlier files, as with `--file`.
   */
  readonly files: readonly string[];
  /**
   * The project's name, which is the prefix of the names of its containers, networks and volumes. A
   * renamed project would get new, empty volumes, so a change of name is refused unless this
   * argument sets the new name. A project with data cannot change its name in the first update after
   * `pulumi stack rename`.
   * @default - as in Compose: `COMPOSE_PROJECT_NAME`, the key `name`, or the name of the first
   * file's folder
   */
  readonly projectName?: string;
  /**
   * The profiles whose services run, in addition to the services without a profile.
   * @default - the profiles in `COMPOSE_PROFILES`
   */
  readonly profiles?: readonly string[];
  /**
   * Files with the variables for `${NAME}` in the Compose files, as with `--env-file`.
   * @default - `.env` beside the first Compose file
   */
  readonly envFiles?: readonly string[];
  /**
   * True if a variable that is not set counts as empty and gets a warning, as in Compose.
   * @default false
   */
  readonly allowUnsetVariables?: boolean;
}

/** A parsed Compose project that uses only supported keys and values. */
export interface Project {
  readonly model: ComposeModel;
  /** The project's folder, which is the folder of the first Compose file. */
  readonly folder: string;
  /** True if the project's name was set explicitly with the `projectName` argument. */
  readonly isNamed: boolean;
  /**
   * The secrets and configs of each service that has at least one replica, keyed by service name.
   */
  readonly files: ReadonlyMap<string, ServiceFiles>;
  /** The bind mounts under the key `volumes` of each such service, keyed by service name. */
  readonly binds: ReadonlyMap<string, readonly Bind[]>;
  /** The texts that are secret wherever the project has them. */
  readonly secrets: readonly string[];
  readonly warnings: readonly string[];
}

/**
 * Reads a project by running `compose config`. Throws a ComposeError that lists the unsupported
 * keys or values. Relative paths in `source` are resolved against `base`.
 */
export function readProject(
  source: ComposeSource,
  command: ComposeCommand,
  base: string,
  givenVariables: ComposeCall["variables"] = {},
): Project {
  const files = source.files.map((file) => regularFile("files", resolve(base, file)));
  const envFiles = (source.envFiles ?? []).map((file) =>
    regularFile("envFiles", resolve(base, file)),
  );
  if (files[0] === undefined) throw new ComposeError("files: expected at least one Compose file");
  const folder = dirname(files[0]);
  const options = [
    ...files.map((file) => `--file=${file}`),
    ...envFiles.map((file) => `--env-file=${file}`),
    ...(source.profiles ?? []).map((profile) => `--profile=${profile}`),
  ];
  if (source.projectName !== undefined) options.push(`--project-name=${source.projectName}`);
  const call: ComposeCall = { command, options, folder, variables: givenVariables };
  throwIfComposeProblems(variableProblems(call));
  throwIfComposeProblems(givenSizeProblems(givenVariables));
  const variablePaths = envFiles.length > 0 ? envFiles : [join(folder, ".env")];
  const variableFiles = variablePaths.map((path): EnvFile => ({ key: "envFiles", path }));
  throwIfComposeProblems(envFileSizeProblems(variableFiles));
  // Listing the env files of services takes a run of Compose, which most projects can skip.
  if (files.some((file) => readFileSync(file).includes("env_file")))
    variableFiles.push(...serviceEnvFiles(call));
  throwIfComposeProblems(envFileSizeProblems(variableFiles));

  const { json, warnings } = configOrExplain(call, variableFiles);
  const model = parseModel(json);
  throwIfComposeProblems(misplacedMarkProblems(call, model));
  const unset = unsetVariablesIn(warnings);
  const variables = secretAndConfigVariables(call, model);
  const ofServices = runningServices(model).map(
    ([name, service]) => [name, serviceFiles(model, service, variables)] as const,
  );
  const fileProblems = ofServices.flatMap(([name, { problems }]) =>
    problems.map((problem) => `services.${name}.${problem}`),
  );
  const garbled = [model, variables].flatMap(garbledPaths);
  throwIfComposeProblems([
    ...sizeProblems(model),
    ...unsupportedKeys(model),
    ...unsupportedValues(model, folder),
    ...fileProblems,
    ...(garbled.length > 0 ? encodingProblems([...variableFiles, ...labelFiles(model)]) : []),
    ...(source.allowUnsetVariables ? [] : unsetVariableProblems(call, unset)),
  ]);
  return {
    model,
    folder,
    isNamed: source.projectName !== undefined,
    files: new Map(ofServices),
    binds: readBinds(call, model),
    secrets: secretsOfProject(
      call,
      files,
      model,
      ofServices.map(([, each]) => each),
    ),
    warnings: [
      ...warnings.filter((warning) => !isAboutUnsetVariable(warning)),
      ...(source.allowUnsetVariables ? unsetVariableWarnings(unset) : []),
      ...unlistedOverrides(files),
      ...exposeWarnings(model),
      ...garbled.map(garbledValueWarning),
    ].map(forTerminal),
  };
}

/** Compose's error about a file in another encoding names only an unexpected character. */
function configOrExplain(call: ComposeCall, files: readonly EnvFile[]): ComposeOutput {
  try {
    return composeConfig(call);
  } catch (error) {
    const blamed = files.filter(({ path }) => (error as Error).message.includes(path));
    throwIfComposeProblems(encodingProblems(blamed));
    throwIfComposeProblems(rejectedMarkProblems(call, (error as Error).message));
    throw error;
  }
}

/** Throws a ComposeError that lists the given problems. Does nothing if the list is empty. */
export function throwIfComposeProblems(problems: readonly string[]): void {
  if (problems.length === 0) return;
  const shown = problems.slice(0, MAX_SHOWN_PROBLEMS).map(forTerminal);
  const hidden = problems.length - shown.length;
  if (hidden > 0) shown.push(`and ${hidden} more problems`);
  throw new ComposeError(shown.join("\n"));
}

/**
 * Returns `path`, or throws if `path` is not a regular file. Compose would block forever when
 * reading a named pipe.
 */
function regularFile(argument: string, path: string): string {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile())
    throwIfComposeProblems([`${argument}: there is no file ${path}`]);
  return path;
}

/**
 * Returns a warning for each override file, such as compose.override.yaml, that exists but is not
 * listed in `files`. Plain `docker compose` reads that file automatically, so a user may expect its
 * settings to apply.
 */
function unlistedOverrides([first = "", ...others]: readonly string[]): string[] {
  const stem = /^((?:docker-)?compose)\.ya?ml$/.exec(basename(first))?.[1];
  if (stem === undefined) return [];
  const listed = others.map((file) => realpathSync(file));
  return ["yaml", "yml"]
    .map((extension) => join(dirname(first), `${stem}.override.${extension}`))
    .filter((file) => existsSync(file) && !listed.includes(realpathSync(file)))
    .map((file) => `${file} is not read. Add it to files if you want its settings`);
}
