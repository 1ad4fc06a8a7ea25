import { type Shell, sh, shellScript } from "../../../components/internal/index.ts";
import type { Container } from "../containers.ts";
import { ProbeError } from "../probeError.ts";
import type { HostSession } from "../session.ts";

const SCRIPT = new URL("read.sh", import.meta.url);
const MAX_MIB = 16;
export const MAX_BYTES = MAX_MIB * 2 ** 20;

export type EtcName = "hosts" | "resolv.conf";

export interface EtcFile {
  readonly name: EtcName;
  readonly text: string;
  /**
   * The file's path on the host, if the file is the copy that the engine generated. Undefined for
   * any other file, which belongs to the user and which a suggested fix must never write to.
   */
  readonly copy: string | undefined;
}

/**
 * Returns the host path of the hosts or resolv.conf file that the engine generated for a container,
 * or undefined if the user mounted a different file. Checking the container's mounts is not enough:
 * a container that shares another container's network also gets the file mounted in that other
 * container. So the path must also look like a path that the engine generates.
 */
function enginesCopy({ details }: Container, name: EtcName): string | undefined {
  const path = name === "hosts" ? details.hostsFile : details.resolverFile;
  const isCopy = /\/containers\/[\da-f]{64}\/(hosts|resolv\.conf)$/.test(path);
  return isCopy && !details.mounts.includes(`/etc/${name}`) ? path : undefined;
}

/**
 * Reads /etc/hosts or /etc/resolv.conf as a container sees the file, or the host's file if no
 * container is given. Throws a ProbeError if the file is unreadable or too large.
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

  // First try to read the container's file through /proc/PID/root. That needs root, but unlike
  // `docker exec` it works even if the container's image has no programs.
  const { id, pid, details } = container;
  const copy = enginesCopy(container, name);
  const direct = await read(sh`in_root ${id} ${pid} ${name} ${copy ?? []}`, copy);
  if (direct) return direct;

  const inside = await read(sh`by_exec ${id} ${name}`);
  if (copy === undefined) return inside;
  // If /etc/hosts or /etc/resolv.conf is a symlink, the engine mounts its generated copy at the
  // symlink's target when the container starts. The symlink may have changed since then, so compare
  // the file that the container sees with the generated copy.
  const generated = await read(sh`on_host ${copy}`, copy);
  const hasEtcMounted = details.mounts.includes("/etc");
  if (!inside) return hasEtcMounted ? undefined : generated;
  const isCopy = generated ? generated.text === inside.text : !hasEtcMounted;
  return isCopy ? { ...inside, copy } : inside;
}

/**
 * Returns the fix for a container whose /etc/hosts or /etc/resolv.conf comes from the user's mount
 * or symlink instead of from the engine.
 */
export const changeMount = ({ name }: EtcFile, container: Container, wanted: Shell): Shell =>
  sh`change the mount or link that gives ${container.name} its /etc/${name}: ${wanted}`;
