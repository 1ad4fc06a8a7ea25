import { isUtf8 } from "node:buffer";
import { readFileSync, statSync } from "node:fs";
import { posix } from "node:path";
import type { ContainerFile } from "../../container/args/parts.ts";
import { MIB } from "../model/services.ts";
import type { ComposeModel, FileSource, FileUse, Service } from "../model/types.ts";
import type { Bind } from "./binds.ts";

// Delivers the secrets and configs of a Compose service. Their text is normally written into the
// container, so no file is needed on the engine's host, and a changed text replaces the container.
// If the Docker provider cannot write a file, the file is bind-mounted instead, as Compose does.

export interface ServiceFiles {
  readonly written: readonly (ContainerFile & { readonly content: string })[];
  /** `content` is undefined unless the mounted file is a small text. */
  readonly mounted: readonly (Bind & { readonly content: string | undefined })[];
  /**
   * Error messages about the service's secrets and configs. Each message begins with the Compose
   * key, such as `secrets.NAME`.
   */
  readonly problems: readonly string[];
}

const FOLDERS = { secrets: "/run/secrets", configs: "/" } as const;
/**
 * The size limit for a Compose secret or config that is written into a container. Larger files
 * would slow updates down: the Pulumi state holds each written file twice, and Pulumi saves the
 * state after every resource operation.
 */
const MAX_WRITTEN_BYTES = MIB;

/**
 * Sorts a service's secrets and configs into files to write into the container and files to mount.
 * `variables` has the values of the environment variables that the secrets and configs refer to.
 */
export function serviceFiles(
  model: ComposeModel,
  service: Service,
  variables: Readonly<Record<string, string>>,
): ServiceFiles {
  const written: ServiceFiles["written"][number][] = [];
  const mounted: ServiceFiles["mounted"][number][] = [];
  const problems: string[] = [];
  for (const kind of ["secrets", "configs"] as const) {
    for (const use of service[kind] ?? []) {
      const source: FileSource = model[kind]?.[use.source] ?? {};
      if (source.external) continue;
      // Compose ignores the owner and the mode of a secret or config that comes from a file.
      const access = source.file === undefined ? accessOf(use) : undefined;
      const target = posix.resolve(FOLDERS[kind], use.target ?? use.source);
      const isWritable = !service.read_only && !isUnderMount(service, target);
      try {
        const content =
          source.file === undefined ? inlineText(source, variables) : textOf(source.file);
        if (content !== undefined && isWritable) written.push({ target, content, access });
        else if (source.file !== undefined)
          mounted.push({ source: source.file, target, readOnly: true, content });
        else
          throw new Error(
            `${target} is in a read-only container or under a mount. ` +
              "Provide the content with the key file",
          );
      } catch (error) {
        problems.push(`${kind}.${use.source}: ${(error as Error).message}`);
      }
    }
  }
  return { written, mounted, problems };
}

/**
 * Returns true if a container path is inside one of the service's mounts. A file written to such a
 * path would be hidden by the mount, or would modify the mounted folder.
 */
function isUnderMount({ volumes = [], tmpfs = [] }: Service, path: string): boolean {
  const targets = [
    ...volumes.map(({ target }) => target),
    ...tmpfs.map((entry) => entry.replace(/:.*/, "")),
  ];
  return targets.some((target) => `${path}/`.startsWith(posix.join(target, "/")));
}

function accessOf({ uid, gid, mode }: FileUse): ContainerFile["access"] {
  const octal = typeof mode === "number" ? mode.toString(8) : mode;
  return {
    ...(Number(uid ?? 0) !== 0 && { owner: uid }),
    ...(Number(gid ?? 0) !== 0 && { group: gid }),
    ...(octal !== undefined && { permissions: octal.padStart(4, "0") }),
  };
}

function inlineText(
  { content, environment }: FileSource,
  variables: Readonly<Record<string, string>>,
): string {
  const text = environment === undefined ? content : variables[environment];
  if (text) return text;
  if (environment === undefined)
    throw new Error("the content is empty. Add content, or remove the entry from the service");
  throw new Error(
    `the variable ${environment} is empty or not set. Set ${environment} in .env or in your shell`,
  );
}

/**
 * Returns a file's text, or undefined if the provider cannot write the file into a container: a
 * folder, or a file that is empty, too large or not UTF-8.
 */
function textOf(path: string): string | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats) throw new Error(`there is no file ${path}`);
  if (!stats.isFile() || stats.size === 0 || stats.size > MAX_WRITTEN_BYTES) return undefined;
  const bytes = readFileSync(path);
  return isUtf8(bytes) ? bytes.toString() : undefined;
}
