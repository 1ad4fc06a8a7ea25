import * as pulumi from "@pulumi/pulumi";
import { askIn } from "../../host/access/askIn.ts";
import type { Engine } from "../../host/engine/engine.ts";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import { reportUnknown } from "../../internal/pulumi/probing.ts";
import { perRun, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import {
  type HostPort,
  isSamePort,
  parseSockets,
  portOfSocket,
  portsCollide,
  portsHeldBy,
  socketsCommand,
} from "../../internal/util/hostPorts.ts";
import { ownerInLabels } from "../../internal/util/identity.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import { cached } from "../../internal/util/objects.ts";
import { nameIn, parentUrn } from "../../internal/util/urn.ts";
import { type ContainerContext, inspectRecordedContainer, recordedContainers } from "./context.ts";

// The engine finds a taken port only at the new container's start, when the old container is gone.

/** The ports that a `Container` of this run wants. */
interface Claim {
  readonly name: string;
  readonly urn: string | undefined;
  readonly ports: readonly HostPort[];
}

/** Keyed by the engines' channel. */
const claims = perRun(() => new Map<object, Claim[]>());

/** Returns an error message if a port that the container does not hold yet is taken. */
export async function takenPortProblem(context: ContainerContext): Promise<string | undefined> {
  const { engine, component } = context;
  if (!engine) return undefined;
  const wanted = await wantedPorts(context);
  const others = cached(claims(), engine.channel, (): Claim[] => []);
  others.push({ name: context.name, urn: context.urns[0], ports: wanted });
  if (wanted.length === 0) return undefined;
  try {
    const taken = await findTaken(context, engine, wanted);
    return taken && forTerminal(messageFor(taken));
  } catch (error) {
    const reason = `cannot tell whether published ports are free: ${(error as Error).message}`;
    await reportUnknown(reason, component);
    return undefined;
  }
}

/** A job has given up its ports by the time that its dependents start. */
async function wantedPorts({ inputs, life }: ContainerContext): Promise<HostPort[]> {
  const ports = life.kind === "job" ? [] : ((await valueIfKnown(inputs.ports)) ?? []);
  return ports.flatMap(({ ip: address = "0.0.0.0", external: port, protocol = "tcp" }) =>
    port ? { address, port, protocol } : [],
  );
}

interface Taken {
  readonly port: HostPort;
  readonly holder: string;
  /** Set if the holder is a resource of this stack. */
  readonly resource?: string;
}

async function findTaken(
  context: ContainerContext,
  engine: Engine,
  wanted: readonly HostPort[],
): Promise<Taken | undefined> {
  const { old, inputs, opts } = context;
  // An engine that does not answer about the existing container is reported by the drift probe.
  const own =
    old && (await inspectRecordedContainer(engine, old.id).catch((error: Error) => error));
  if (own instanceof Error) return undefined;
  const held = own ? portsHeldBy(own) : [];
  const isHeld = (port: HostPort) =>
    held.some((each) => isSamePort(each, port) && each.address === port.address);
  const needed = wanted.filter((port) => !isHeld(port));
  if (needed.length === 0) return undefined;

  // In an update, a dependency has given up its port once its URN is known.
  const dependencies = await urnsOf(opts?.dependsOn);
  const containers = await engine.containers();
  // A container with the wanted name is this container, or is refused for its name.
  const name = `/${await valueIfKnown(inputs.name)}`;
  const others = containers.filter(({ Id, Name }) => Id !== old?.id && Name !== name);
  for (const container of others) {
    const port = firstCollision(needed, portsHeldBy(container));
    const taken = port && (await takenByContainer(port, container, engine, dependencies));
    if (taken) return taken;
  }

  // The engine's proxy listens on every port that a container publishes.
  const published = containers.flatMap(portsHeldBy);
  const unpublished = needed.filter((port) => !published.some((each) => isSamePort(each, port)));
  return (
    takenByClaim(context, engine, needed) ?? (await takenByProcess(context, engine, unpublished))
  );
}

const firstCollision = (wanted: readonly HostPort[], held: readonly HostPort[]) =>
  wanted.find((port) => held.some((each) => portsCollide(port, each)));

/** Waits until the dependencies of a component exist. A `Container` exists once it has started. */
async function urnsOf(dependsOn: pulumi.ResourceOptions["dependsOn"]): Promise<string[]> {
  const dependencies = [(await valueIfKnown(dependsOn)) ?? []].flat();
  await Promise.allSettled(dependencies.map((each) => Reflect.get(each, "started")));
  return (await valueIfKnown(dependencies.map(({ urn }) => urn))) ?? [];
}

async function takenByContainer(
  port: HostPort,
  { Id, Name, Config }: InspectedContainer,
  engine: Engine,
  dependencies: readonly string[],
): Promise<Taken | undefined> {
  const holder = `the container ${Name.slice(1)}`;
  const recorded = (await recordedContainers()).find(({ id }) => id === Id);
  if (!recorded) {
    const stack = ownerInLabels(Config.Labels ?? {});
    return { port, holder: stack === undefined ? holder : `${holder} of the stack ${stack}` };
  }
  const urn = parentUrn(recorded.urn);
  const claim = claims()
    .get(engine.channel)
    ?.find((each) => each.urn === urn);
  const isGivenUp = claim && dependencies.includes(urn) && !firstCollision([port], claim.ports);
  if (isGivenUp && pulumi.runtime.isDryRun()) return undefined;
  return { port, holder, resource: nameIn(recorded.urn) };
}

function takenByClaim(
  { urns }: ContainerContext,
  engine: Engine,
  needed: readonly HostPort[],
): Taken | undefined {
  const others = (claims().get(engine.channel) ?? []).filter(({ urn }) => urn !== urns[0]);
  for (const { name, ports } of others) {
    const port = firstCollision(needed, ports);
    if (port) return { port, holder: `the resource ${name} of this program` };
  }
  return undefined;
}

async function takenByProcess(
  { component }: ContainerContext,
  engine: Engine,
  needed: readonly HostPort[],
): Promise<Taken | undefined> {
  // An engine's API does not show the processes of its host.
  if (engine.shell.isRemote && engine.sshAddress === undefined) return undefined;
  const shell = { ...engine.askingShell, sudo: engineHostOf(component)?.sudo };
  for (const protocol of new Set(needed.map((port) => port.protocol))) {
    const script = `if command -v ss >/dev/null; then ${socketsCommand(protocol).join(" ")}; fi`;
    const printed = await askIn(shell, script);
    if (printed instanceof Error) throw printed;
    for (const socket of parseSockets(printed)) {
      const port = firstCollision(needed, [portOfSocket(socket, protocol)]);
      if (port) return { port, holder: socket.owner };
    }
  }
  return undefined;
}

function messageFor({ port: { address, port, protocol }, holder, resource }: Taken): string {
  const fact = `the port ${port}/${protocol} of ${address} is taken by ${holder}. Publish another port`;
  if (resource === undefined) return fact;
  return `${fact}, or let the resource ${resource} give the port up in an earlier update`;
}
