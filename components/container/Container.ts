import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { watchDeletions } from "../host/data/deletions.ts";
import { optionsOnHost } from "../host/optionsOnHost.ts";
import { componentOptions } from "../internal/pulumi/childOptions.ts";
import { ensureCommandProvider } from "../internal/pulumi/commandProvider.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { declareChildrenAsync, valueIfKnown } from "../internal/pulumi/sdk.ts";
import type { ContainerArgs } from "./args/args.ts";
import { containerInputs } from "./args/inputs.ts";
import { reconnect } from "./args/networks.ts";
import type { Publish } from "./args/parts.ts";
import { secretsOf } from "./args/secrets.ts";
import { removeHolder } from "./compat/index.ts";
import {
  CONTAINER_TYPE,
  type ContainerContext,
  containerContextOf,
  FORMER_TYPES,
} from "./declare/context.ts";
import { reportGoneHost } from "./declare/goneHost.ts";
import { withImageCheck } from "./declare/imageCheck.ts";
import { addressOf, hostPortsOf } from "./declare/outputs.ts";
import { formerEngineOf } from "./declare/place.ts";
import { refuseLargeTexts } from "./declare/processSize.ts";
import type { Outcome } from "./declare/release.ts";
import { declareContainer } from "./declare/resource.ts";
import { keepVolumes } from "./declare/volumes.ts";
import { succeeded } from "./watch/job.ts";
import { refuseMissing, warnIfPruned } from "./watch/missing.ts";
import { becomeReady } from "./watch/ready.ts";
import { rechecker } from "./watch/recheck.ts";
import { lastLines, SHOWN_OUTPUT_LINES } from "./watch/report.ts";
import { restartIfNeeded } from "./watch/restart.ts";
import { formerRunOf } from "./watch/stopped.ts";
import { lifeFromArguments } from "./watch/wait.ts";

export type { ContainerArgs, Publish };

/**
 * A Docker container with safe defaults: processes cannot gain privileges, only the listed kernel
 * capabilities are granted, a stop has a grace period, and volumes survive a replacement of the
 * container. For a whole Compose file use {@link ComposeProject}.
 *
 * Every change to the container is a Pulumi step that the preview lists. `up` starts a stopped
 * container, and reconnects a container that has lost a network. A preview refuses a published port
 * that is taken, and an edit after which the container would go on without its data
 * (docs/guides/data-on-hosts.md).
 *
 * All outputs are known once the container is ready. A container is ready when its health check
 * passes or, if it has no health check, when it has stayed up for 3 seconds. If the container never
 * becomes ready, `up` fails and shows the container's last output. The failed container is kept,
 * and the next `up` restarts it.
 *
 * @example
 * ```ts
 * import { Container, ServiceImage } from "dockernet";
 *
 * const nginx = new ServiceImage("nginx", { source: { reference: "nginx:1.30-alpine" } });
 * export const { address } = new Container("web", {
 *   containerName: "my-web",
 *   image: nginx.imageId,
 *   network: "bridge",
 *   publish: { port: 8080, containerPort: 80 },
 *   capabilities: ["CHOWN", "DAC_OVERRIDE", "NET_BIND_SERVICE", "SETGID", "SETUID"],
 * });
 * ```
 */
export class Container extends pulumi.ComponentResource {
  /** The container's id; it changes when the container is recreated. */
  readonly containerId: pulumi.Output<string>;
  /** The container's name on the engine. */
  readonly containerName: pulumi.Output<string>;
  /**
   * The container's IPv4 address at the time that Pulumi last started or refreshed the container.
   * Empty on the networks `none`, `host` and `container:…`.
   */
  readonly address: pulumi.Output<string>;
  /** The container's hostname. */
  readonly hostname: pulumi.Output<string>;
  /**
   * The host port of each published port, keyed by container port and protocol, such as `80/tcp`.
   */
  readonly hostPorts: pulumi.Output<Record<string, number>>;
  /**
   * Resolves once the container has started. Pass this promise in `dependsOn` of a resource that
   * must wait for the container's start, but not for its readiness.
   * @internal
   */
  readonly started: Promise<docker.Container>;
  /**
   * Waits until the container is ready, and rejects if the container has failed.
   * @internal
   */
  readonly outcome: () => Promise<Outcome>;
  /**
   * The container's id, known once the container has started.
   * @internal
   */
  get startedId(): pulumi.Output<string> {
    return pulumi.output(this.started.then(({ id }) => id));
  }

  constructor(name: string, args: ContainerArgs, opts?: pulumi.ComponentResourceOptions) {
    const placed = optionsOnHost(args.host, opts);
    super(
      "dockernet:index:Container",
      name,
      {},
      componentOptions(placed, FORMER_TYPES, CONTAINER_TYPE),
    );
    ensureCommandProvider(this, name);
    watchDeletions();

    const inputs = containerInputs(this, args);
    const life = args.life ?? lifeFromArguments(args);
    let announceStart: (container: docker.Container) => void;
    const announcedStart = new Promise<docker.Container>((resolve) => {
      announceStart = resolve;
    });
    const surveyed = containerContextOf({ component: this, name, inputs, life, opts: placed });
    const children = declareChildrenAsync(this, async () => {
      const context = await withImageCheck(await surveyed, args);
      return declareSteps(context, args, announceStart);
    });

    this.started = Promise.race([announcedStart, children.then(({ container }) => container)]);
    // The component's outputs already report a failed container. Ignore the rejection of the
    // promise `started`, which would be an unhandled rejection if no resource waits for the
    // container's start.
    this.started.catch(() => undefined);

    this.outcome = async () => {
      const { context, start, former, id, recheck } = await children;
      await valueIfKnown(id);
      const { engine, old, life } = context;
      const isStarted = !start.wasReady;
      const outputSince = async (time: number): Promise<string> => {
        const ageSec = Math.ceil((Date.now() - time) / 1000);
        const output = await engine?.logs(start.id ?? "", SHOWN_OUTPUT_LINES, ageSec);
        return lastLines(output ?? "", await secretsOf(inputs, args));
      };
      return {
        engine,
        old,
        life,
        id: start.id,
        isStarted,
        former: former?.found,
        recheck,
        outputSince,
      };
    };

    const onceReady = <T>(value: (made: Awaited<typeof children>) => pulumi.Output<T>) =>
      pulumi.output(children.then((made) => gated(value(made), made.id))) as pulumi.Output<T>;
    this.containerId = onceReady(({ id }) => id);
    this.containerName = onceReady(({ container }) => container.name);
    this.address = onceReady(({ context, container }) =>
      addressOf(context, container, args.network),
    );
    this.hostname = onceReady(({ container }) =>
      pulumi.all([args.hostname, container.hostname]).apply(([given, found]) => given || found),
    );
    this.hostPorts = onceReady(({ context, container }) => hostPortsOf(context, container));
    const { containerId, containerName, address, hostname, hostPorts } = this;
    const outputs = children.then(() => ({
      containerId,
      containerName,
      address,
      hostname,
      hostPorts,
    }));
    // If declaring the container fails, each output of the component already reports the error.
    // Catch the error, or `registerOutputs` would print it a second time, with a stack trace.
    this.registerOutputs(outputs.catch(() => ({})));
  }
}

/** Declares the steps of a container in order (docs/internals/container.md). */
async function declareSteps(
  context: ContainerContext,
  args: ContainerArgs,
  announceStart: (container: docker.Container) => void,
) {
  const formerEngine = await formerEngineOf(context);
  await refuseLargeTexts(context.component, context.inputs);
  const volumes = await keepVolumes(context, args);
  const wasDisconnected = await reconnect(context, args.restartOnReconnect);
  await warnIfPruned(context);
  const former = await formerRunOf(context, args);
  const declared = await declareContainer(context, args, volumes, former);
  await reportGoneHost(context, declared.container);
  await refuseMissing(context, declared.container, formerEngine);
  const start = await restartIfNeeded(context, args, declared, former);
  announceStart(declared.container);
  await removeHolder(context, volumes.record);
  const ready = await becomeReady(context, args, declared, start, wasDisconnected);

  const { container } = declared;
  return {
    context,
    container,
    start,
    former,
    id: gated(args.job ? succeeded(context, args, container) : container.id, ready.done),
    recheck: rechecker(context, args, start, former?.found, ready.hasFailed),
  };
}
