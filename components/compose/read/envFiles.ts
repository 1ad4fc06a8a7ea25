import { isUtf8 } from "node:buffer";
import { readFileSync, statSync } from "node:fs";
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import { envFileSizeProblem } from "../../container/args/limits.ts";
import { quoteIfNeeded } from "../../internal/util/quote.ts";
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
    const encoding = otherEncodingOf(path);
    if (encoding === undefined) return [];
    return (
      `${key}: ${path} is not UTF-8, and looks like ${encoding}. Save the file as UTF-8. ` +
      `This command prints the converted text: iconv -f ${encoding} -t UTF-8 ${quoteIfNeeded(path)}`
    );
  });

function otherEncodingOf(path: string): string | undefined {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return undefined;
  const bytes = readFileSync(path);
  if (isUtf8(bytes)) return undefined;
  return getBOMEncoding(bytes)?.startsWith("utf-16") ? "UTF-16" : "Windows-1252";
}
