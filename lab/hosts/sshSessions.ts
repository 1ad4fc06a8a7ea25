import { scriptOf } from "../../components/internal/index.ts";
import type { HostAccess } from "../../stacks/settings/access.ts";
import { LabError } from "./errors.ts";
import { runOverSsh } from "./overSsh.ts";
import type { HostSessions } from "./session.ts";
import { type HostSessionOptions, localHostSession, openSession, type Runner } from "./sessions.ts";

/**
 * Creates the sessions for an environment: one session for the local machine, and one SSH session
 * for each remote host.
 */
export function hostSessions(
  hosts: Readonly<Record<string, HostAccess>> = {},
  options: Pick<HostSessionOptions, "containers"> = {},
): HostSessions {
  const localSession = localHostSession(options.containers);
  const known = Object.fromEntries(
    Object.entries(hosts).map(([name, access]) => [
      name,
      { ...openSession(name, sshRunner(access), options), sshAddress: access.address },
    ]),
  );
  return (name) => (name === undefined ? localSession : hostNamed(known, name));
}

export function hostNamed<T>(hosts: Readonly<Record<string, T>>, name: string): T {
  if (Object.hasOwn(hosts, name)) return hosts[name] as T;
  throw new LabError(`there is no host ${name} in this environment`);
}

export const sshRunner =
  (access: HostAccess): Runner =>
  (command, timeoutMs, signal, input) =>
    runOverSsh(access, scriptOf(command, input), {
      timeoutMs: timeoutMs === undefined ? undefined : timeoutMs * (access.slowness ?? 1),
      signal,
    });
