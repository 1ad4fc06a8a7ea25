import type { Container } from "./containers.ts";
import { ProbeError } from "./probeError.ts";
import type { HostSession } from "./session.ts";

// These functions look up a container or a network that must exist, and throw a ProbeError if the
// object is missing.

export async function requireRunningContainer(
  session: HostSession,
  name: string,
): Promise<Container> {
  const container = (await session.containers()).get(name);
  if (!container) throw new ProbeError(`there is no container ${name}`);
  if (!container.running) throw new ProbeError(`the container ${name} is not running`);
  return container;
}

export async function requireNetwork(session: HostSession, name: string) {
  const network = (await session.networks()).get(name);
  if (!network) throw new ProbeError(`there is no network ${name}`);
  return network;
}
