import { setImmediate } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { FIRST_RESPONSE_TIMEOUT_MS } from "../../internal/pulumi/probing.ts";
import { connection, perRun } from "../../internal/pulumi/sdk.ts";
import { runCommand, type ScriptShell, SSH_FAILED } from "../../internal/shell/hostShell.ts";
import type { EngineShell } from "../../internal/shell/providerShell.ts";
import type { Session } from "../../internal/ssh/session.ts";
import { EngineReader } from "../../internal/util/engineReader.ts";
import type {
  Config,
  ImageIdentity,
  InspectedContainer,
  InspectedVolume,
  ListedNetwork,
} from "../../internal/util/inspected.ts";
import { cached } from "../../internal/util/objects.ts";
import { quote } from "../../internal/util/quote.ts";
import { type CommandFailure, TimeoutError } from "../../internal/util/run.ts";
import { sessionOfProvider } from "./engineSession.ts";
import {
  dockerProviderOf,
  engineShellOf,
  providerEnvironment,
  providerHosts,
} from "./engineShell.ts";

const TIMEOUT_MS = 60_000;
/** How dash and bash report that the docker command is missing. */
const DOCKER_NOT_FOUND = /: docker: (command )?not found$/;

/** Nothing changes during a preview, so a preview asks each question once. */
interface Previewed {
  readonly answers: Map<string, Promise<string>>;
  /** By full id and by name. */
  readonly containers: Map<string, InspectedContainer>;
}

const previews = new WeakMap<object, Previewed>();

/**
 * Queries the Docker engine behind a Docker provider, for information that the provider does not
 * expose. This class only reads; changes to the engine must be made by Pulumi resources.
 */
export class Engine extends EngineReader {
  /** The shell for steps, which logs in as the provider does. */
  readonly shell: EngineShell;
  /** The shell for the program's own questions. */
  readonly askingShell: ScriptShell;
  readonly environment: NodeJS.ProcessEnv;
  readonly sshAddress: string | undefined;
  /** The same object for all engines whose questions go through the same session. */
  readonly channel: object;
  private readonly images = new Map<string, Promise<Config | undefined>>();
  private readonly previewed: Previewed;
  private batch?: {
    readonly names: Set<string>;
    readonly found: Promise<readonly InspectedContainer[]>;
  };
  private busy: Promise<unknown> = Promise.resolve();

  constructor(shell: EngineShell, environment: NodeJS.ProcessEnv, session?: Session) {
    super();
    this.shell = shell;
    this.sshAddress = shell.sshHost?.replace(/:\d+$/, "");
    this.environment = { ...environment, ...shell.environment };
    this.askingShell = session?.shell() ?? { ...shell, environment: this.environment };
    this.channel = session ?? this;
    this.previewed = cached(previews, this.channel, () => ({
      answers: new Map(),
      containers: new Map(),
    }));
  }

  /**
   * Inspects a container by its name or full id. Returns undefined if the engine reports that the
   * container does not exist. Concurrent calls are batched into one docker command.
   */
  async inspect(container: string): Promise<InspectedContainer | undefined> {
    if (!this.batch) {
      const names = new Set<string>();
      const found = Promise.allSettled([this.busy, setImmediate()]).then(() => {
        this.batch = undefined;
        return this.inspectAll([...names]);
      });
      this.batch = { names, found };
      this.busy = found;
    }
    this.batch.names.add(container);
    return (await this.batch.found).find(
      ({ Id, Name }) => Id === container || Name === `/${container}`,
    );
  }

  /** Inspects the named containers, skipping any container that does not exist on the engine. */
  async inspectAll(names: readonly string[]): Promise<readonly InspectedContainer[]> {
    if (!pulumi.runtime.isDryRun()) return this.existingContainers(names);
    const { containers } = this.previewed;
    const known = names.flatMap((name) => containers.get(name) ?? []);
    const others = names.filter((name) => !containers.has(name));
    const found = await this.existingContainers(others);
    for (const each of found) containers.set(each.Id, each).set(each.Name.slice(1), each);
    return [...known, ...found];
  }

  /** Returns an image's default container settings, or undefined if the engine lacks the image. */
  async image(name: string): Promise<Config | undefined> {
    const found =
      this.images.get(name) ??
      this.existing<{ Config?: Config }>("image", [name]).then(
        ([image]) => image && (image.Config ?? {}),
      );
    this.images.set(name, found);
    if (!(await found.catch(() => undefined))) this.images.delete(name);
    return found;
  }

  /** Returns an image's id and its digests in registries, or undefined if the engine lacks it. */
  async imageIdentity(name: string): Promise<ImageIdentity | undefined> {
    const [found] = await this.existing<ImageIdentity>("image", [name]);
    return found;
  }

  async networks(): Promise<readonly ListedNetwork[]> {
    const printed = await this.read([
      "docker",
      "network",
      "ls",
      "--no-trunc",
      "--format",
      "{{json .}}",
    ]);
    return printed.split("\n").map((line) => JSON.parse(line));
  }

  async containers(): Promise<readonly InspectedContainer[]> {
    const ids = await this.read(["docker", "ps", "--all", "--quiet"]);
    return this.inspectAll(ids === "" ? [] : ids.split("\n"));
  }

  /** Inspects the named volumes, skipping any volume that does not exist on the engine. */
  volumes(names: readonly string[]): Promise<readonly InspectedVolume[]> {
    return this.existing("volume", names);
  }

  /** Returns `active`, `pause` or `drain`. The engine must be a manager of the node's swarm. */
  availabilityOf(nodeId: string): Promise<string> {
    return this.read([
      "docker",
      "node",
      "inspect",
      "--format={{.Spec.Availability}}",
      "--",
      nodeId,
    ]);
  }

  logDriver(): Promise<string> {
    return this.read(["docker", "info", "--format", "{{.LoggingDriver}}"]);
  }

  version(): Promise<string> {
    return this.read(["docker", "version", "--format", "{{.Server.Version}}"]);
  }

  /** Returns the engine's operating system and architecture, such as `linux/amd64`. */
  platform(): Promise<string> {
    return this.read(["docker", "version", "--format", "{{.Server.Os}}/{{.Server.Arch}}"]);
  }

  /**
   * Returns whether the engine has the Container Device Interface. `devices` is undefined if the
   * engine lists no CDI devices, as older engines never do.
   */
  async cdi(): Promise<{ readonly isOn: boolean; readonly devices?: readonly string[] }> {
    const info: { CDISpecDirs?: string[] | null; DiscoveredDevices?: { ID: string }[] | null } =
      JSON.parse(await this.read(["docker", "info", "--format", "{{json .}}"]));
    const devices = info.DiscoveredDevices?.map(({ ID }) => ID);
    return { isOn: Boolean(info.CDISpecDirs?.length), devices };
  }

  /**
   * Returns true if the engine has sent a signal to an exited container during its last run, as
   * `docker stop` does. The engine remembers only its last 256 events, and none across a restart.
   */
  async wasSignalled({ Id, State }: InspectedContainer): Promise<boolean> {
    // The engine may log the signal just after the container's exit.
    const until = new Date(Date.parse(State.FinishedAt) + 1000).toISOString();
    const period = [`--since=${State.StartedAt}`, `--until=${until}`];
    const filters = [`--filter=container=${Id}`, "--filter=event=kill"];
    return (await this.read(["docker", "events", ...period, ...filters])) !== "";
  }

  /**
   * Returns the last lines of a container's stdout and stderr. The Docker provider's `getLogs` is
   * not used, because it fails on lines of certain lengths.
   */
  logs(id: string, lines: number, lastSec?: number): Promise<string> {
    const since = lastSec === undefined ? "" : `--since ${lastSec}s `;
    return this.read(["sh", "-c", `docker logs ${since}--tail ${lines} ${quote(id)} 2>&1`]);
  }

  protected read(words: readonly string[]): Promise<string> {
    if (!pulumi.runtime.isDryRun()) return this.ask(words);
    const { answers } = this.previewed;
    const question = JSON.stringify(words);
    const answer = cached(answers, question, () => this.ask(words));
    return answer.catch((error: CommandFailure) => {
      // The session decides when to log in again.
      if (error.code === SSH_FAILED) answers.delete(question);
      throw error;
    });
  }

  private ask(words: readonly string[]): Promise<string> {
    const timeoutMs = Math.ceil(
      (pulumi.runtime.isDryRun() ? FIRST_RESPONSE_TIMEOUT_MS : TIMEOUT_MS) *
        (this.shell.slowness ?? 1),
    );
    return runCommand(this.askingShell, words, { timeoutMs }).catch((error: CommandFailure) => {
      // The error's default message begins with the whole command line, so replace the message
      // with just the cause.
      const cause =
        error instanceof TimeoutError
          ? `no answer within ${timeoutMs / 1000} s`
          : this.causeIn(error.stderr);
      throw Object.assign(error, cause ? { message: cause.replace(/\p{Cc}/gu, "") } : {});
    });
  }

  private causeIn(stderr = ""): string | undefined {
    const lastLine = stderr.trim().split("\n").at(-1) ?? "";
    if (!DOCKER_NOT_FOUND.test(lastLine)) return lastLine;
    // On a bare host, a `DockerEngine` of the same update may be about to install Docker.
    return this.shell.login === undefined
      ? "the docker command is not installed on this machine"
      : "Docker is not installed yet";
  }
}

const engines = perRun(() => new Map<unknown, Promise<Engine | undefined>>());

/** Makes the rest of this run treat an engine like the engine of a host that is gone. */
export function leaveEngineOut(provider: pulumi.ProviderResource | undefined): void {
  engines().set(provider, Promise.resolve(undefined));
}

/**
 * Returns the Docker engine that a component's provider uses. Returns undefined under Pulumi's
 * mocks, if the engine's host is gone, or if the host is not yet known in a preview.
 */
export async function engineOf(
  component: pulumi.Resource,
  provider = dockerProviderOf(component),
): Promise<Engine | undefined> {
  if (!connection()) return undefined;
  return cached(engines(), provider, () => findEngine(component, provider));
}

async function findEngine(
  component: pulumi.Resource,
  provider: pulumi.ProviderResource | undefined,
): Promise<Engine | undefined> {
  const [shell, environment] = await Promise.all([
    engineShellOf(component, provider),
    providerEnvironment(component),
  ]);
  if (!shell) return undefined;
  const host = provider && providerHosts.get(provider);
  const session = await sessionOfProvider(shell, host, environment);
  // The provider's dependencies have run by now, and may have mended the login.
  if (!pulumi.runtime.isDryRun()) session?.forgetFailure();
  return new Engine(shell, environment, session);
}
