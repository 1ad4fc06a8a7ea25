import { isUtf8 } from "node:buffer";
import { readFileSync, statSync } from "node:fs";
import { posix } from "node:path";
import type { ContainerFile } from "../container/parts.ts";
import type { ComposeModel, FileSource, Service } from "./model.ts";
import { MIB } from "./services.ts";

// The secrets and configs of a service. Their text is written into the container, so it needs no
// file on the engine's host, and a new text replaces the container. Where the provider cannot write
// a file, the file is mounted, as Compose mounts it.

export interface Bind {
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
}

export interface ServiceFiles {
  readonly written: readonly (ContainerFile & { readonly content: string })[];
  readonly mounted: readonly Bind[];
  /** Each begins with its key. */
  readonly problems: readonly string[];
}

const FOLDERS = { secrets: "/run/secrets", configs: "/" } as const;
/** The state has each written file twice, and Pulumi saves the state at every step. */
const MOST_WRITTEN_BYTES = MIB;

/** `variables` has the values of the variables that secrets and configs name. */
export function serviceFiles(
  model: ComposeModel,
  service: Service,
  variables: Readonly<Record<string, string>>,
): ServiceFiles {
  const written: ServiceFiles["written"][number][] = [];
  const mounted: Bind[] = [];
  const problems: string[] = [];
  for (const kind of ["secrets", "configs"] as const) {
    for (const use of service[kind] ?? []) {
      const source: FileSource = model[kind]?.[use.source] ?? {};
      const target = posix.resolve(FOLDERS[kind], use.target ?? use.source);
      const isWritable = !service.read_only && !isUnderMount(service, target);
      try {
        const content =
          source.file === undefined ? inlineText(source, variables) : textOf(source.file);
        if (content !== undefined && isWritable) written.push({ target, content });
        else if (source.file !== undefined)
          mounted.push({ source: source.file, target, readOnly: true });
        else
          throw new Error(
            `${target} is in a read-only container or under a mount. Give the content with file`,
          );
      } catch (error) {
        problems.push(`${kind}.${use.source}: ${(error as Error).message}`);
      }
    }
  }
  return { written, mounted, problems };
}

/** A file that is written under a mount would be hidden, or would change the mounted folder. */
function isUnderMount({ volumes = [], tmpfs = [] }: Service, path: string): boolean {
  const targets = [
    ...volumes.map(({ target }) => target),
    ...tmpfs.map((entry) => entry.replace(/:.*/, "")),
  ];
  return targets.some((target) => `${path}/`.startsWith(posix.join(target, "/")));
}

function inlineText(
  { content, environment }: FileSource,
  variables: Readonly<Record<string, string>>,
): string {
  const text = environment === undefined ? content : variables[environment];
  if (text) return text;
  if (environment === undefined)
    throw new Error("the content is empty. Give it a text, or remove it from the service");
  throw new Error(
    `the variable ${environment} is empty or not set. Set ${environment} in .env or in your shell`,
  );
}

/** Undefined for what cannot be written: a folder, and a file that is empty, large or not UTF-8. */
function textOf(path: string): string | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats) throw new Error(`there is no file ${path}`);
  if (!stats.isFile() || stats.size === 0 || stats.size > MOST_WRITTEN_BYTES) return undefined;
  const bytes = readFileSync(path);
  return isUtf8(bytes) ? bytes.toString() : undefined;
}
