import { statSync } from "node:fs";
import { envFileSizeProblem } from "../../container/args/limits.ts";
import { encodingProblem } from "../../internal/util/encoding.ts";
import type { ComposeModel } from "../model/types.ts";
import { type ComposeCall, composeConfigOrUndefined } from "./command.ts";
import { pathsContaining } from "./searchModel.ts";

// Checks the files with variables and labels, which Compose would read slowly or wrongly.

export interface EnvFile {
  /** The argument or the Compose key that names the file. */
  readonly key: string;
  readonly path: string;
}

/** Lists each `env_file` without loading the file. A path with a variable leads to no file. */
export function serviceEnvFiles(call: ComposeCall): EnvFile[] {
  const raw = { ...call, configOptions: ["--no-interpolate"] };
  const { services = {} } = composeConfigOrUndefined<ComposeModel>(raw, JSON.parse) ?? {};
  return Object.entries(services).flatMap(([name, service]) =>
    [service?.env_file ?? []].flat().map((file) => ({
      key: `services.${name}.env_file`,
      path: typeof file === "string" ? file : (file.path ?? ""),
    })),
  );
}

export const labelFiles = ({ services }: ComposeModel): EnvFile[] =>
  Object.entries(services).flatMap(([name, { label_file = [] }]) =>
    label_file.map((path) => ({ key: `services.${name}.label_file`, path })),
  );

export const envFileSizeProblems = (files: readonly EnvFile[]): string[] =>
  files.flatMap(({ key, path }) => {
    const problem = envFileSizeProblem(path);
    return problem === undefined ? [] : `${key}: ${problem}`;
  });

/** Compose prints a replacement character for each byte that is not UTF-8. */
export const garbledPaths = (values: object): string[] => pathsContaining(values, "\ufffd");

/** For a value from a file that Compose does not list, such as an `env_file` with a variable. */
export const garbledValueWarning = (path: string): string =>
  `${path} has the replacement character U+FFFD. ` +
  "If the value comes from a file in another encoding, such as Windows-1252, save the file as UTF-8";

export const encodingProblems = (files: readonly EnvFile[]): string[] =>
  files.flatMap(({ key, path }) => {
    const isFile = statSync(path, { throwIfNoEntry: false })?.isFile();
    const problem = isFile ? encodingProblem(path) : undefined;
    return problem === undefined ? [] : `${key}: ${problem}`;
  });
