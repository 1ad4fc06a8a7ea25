import type { Container } from "../containers.ts";
import { shellScript } from "../facts.ts";
import { ProbeError } from "../probeError.ts";
import type { HostSession } from "../session.ts";
import { type Shell, sh } from "../shell.ts";

const SCRIPT = new URL("read.sh", import.meta.url);
const MAX_MIB = 16;
export const MAX_BYTES = MAX_MIB * 2 ** 20;

/** The files that an engine writes for each container, and mounts in its /etc. */
export type EtcName = "hosts" | "resolv.conf";

export interface EtcFile {
  readonly name: EtcName;
  readonly text: string;
  /**
   * Its path on the host, if it is the engine's copy. Any other file is the user's, and no fix may
   * write to it.
   */
  readonly copy: string | undefined;
}

/**
 * The engine reports the source of a mount in place of its copy, also to a container that has only
 * joined the network of the one with the mount.
 */
function enginesCopy({ details }: Container, name: EtcName): string | undefined {
  const path = name === "hosts" ? details.hostsFile : details.resolverFile;
  const isCopy = /\/containers\/[\da-f]{64}\/(hosts|resolv\.conf)$/.test(path);
  return isCopy && !details.mounts.includes(`/etc/${name}`) ? path : undefined;
}

/**
 * The file that a container sees, or else the host's. Throws a ProbeError if it cannot be read or
 * is too large.
 */
export async function etcFile(
  session: HostSession,
  name: EtcName,
  container?: Container,
): Promise<EtcFile> {
  const file = await firstReadable(session, name, container);
  if (!file)
    throw new ProbeError(`/etc/${name} of ${container?.name ?? "the host"} could not be read`);
  return file;
}

async function firstReadable(
  session: HostSession,
  name: EtcName,
  container?: Container,
): Promise<EtcFile | undefined> {
  const read = async (call: Shell, copy?: string): Promise<EtcFile | undefined> => {
    const script = shellScript([
      { script: SCRIPT, variables: { BYTES: String(MAX_BYTES + 1) }, call: String(call) },
    ]);
    const printed = (await session.readOrUndefined(["sh", "-c", script])) ?? "";
    const text = printed.slice(1, printed.lastIndexOf(">"));
    if (Buffer.byteLength(text) > MAX_BYTES)
      throw new ProbeError(
        `/etc/${name} of ${container?.name ?? "the host"} is larger than the limit of ${MAX_MIB} MiB`,
      );
    return printed.endsWith(">0") ? { name, text, copy } : undefined;
  };
  if (!container) return read(sh`on_host /etc/${name}`);

  // Root needs no program in the image.
  const { id, pid, details } = container;
  const copy = enginesCopy(container, name);
  const direct = await read(sh`in_root ${id} ${pid} ${name} ${copy ?? []}`, copy);
  if (direct) return direct;

  const inside = await read(sh`by_exec ${id} ${name}`);
  if (copy === undefined) return inside;
  // The engine mounts its copy where a link leads when the container starts. The link may have been
  // changed since.
  const engines = await read(sh`on_host ${copy}`, copy);
  const hasEtcMounted = details.mounts.includes("/etc");
  if (!inside) return hasEtcMounted ? undefined : engines;
  const isCopy = engines ? engines.text === inside.text : !hasEtcMounted;
  return isCopy ? { ...inside, copy } : inside;
}

/** The fix for a file that is not the engine's copy. */
export const changeMount = ({ name }: EtcFile, container: Container, wanted: Shell): Shell =>
  sh`change the mount or link that gives ${container.name} its /etc/${name}: ${wanted}`;
