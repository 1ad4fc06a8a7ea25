import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { addressOf } from "./container/address.ts";
import type { ContainerArgs } from "./container/args.ts";
import { beginHandover, type Handover } from "./container/handover.ts";
import { hostPortsOf } from "./container/hostPorts.ts";
import { containerInputs } from "./container/inputs.ts";
import { keepNetworks } from "./container/networks.ts";
import { containerOptions } from "./container/options.ts";
import { lastLines } from "./container/report.ts";
import { watchStart } from "./container/start.ts";
import { ignoredInputs, replacementTrigger, warnIfOutdated } from "./container/trigger.ts";
import { componentOptions } from "./lib/childOptions.ts";
import type { Publish } from "./lib/containerParts.ts";
import { gated } from "./lib/gated.ts";
import { quote } from "./lib/quote.ts";
import { valueIfKnown } from "./lib/valueIfKnown.ts";

export type { ContainerArgs, Publish };

/**
 * A container with safe defaults: no new privileges, only the listed capabilities, time to stop, and volumes that survive a
 * replacement. For the keys of a Compose file see docs/compose.md.
 *
 * Let each container of a user-defined network depend on the previous one (`dependsOn`), or engines up to 28.0 may refuse to remove
 * the network (docs/design.md).
 *
 * If a container has lost a network, the preview shows an update and `up` reconnects it.
 *
 * All outputs are known once the container is ready: its health check passes, or without one it has stayed up for 3 seconds. A
 * container that never becomes ready fails the `up`, which shows its last output. One that exits, or is restarted three times, fails
 * at once and is removed.
 *
 * @example
 * ```ts
 * import { Container, ServiceImage } from "dockernet";
 *
 * const nginx = new ServiceImage("nginx", { source: { reference: "nginx:1.28-alpine" } });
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
  /** Its IPv4 address when Pulumi last started or refreshed it; empty on the networks `none`, `host` and `container:…`. */
  readonly address: pulumi.Output<string>;
  /** Its hostname. */
  readonly hostname: pulumi.Output<string>;
  /** The host's port for each published port, by names such as `80/tcp`. */
  readonly hostPorts: pulumi.Output<Record<string, number>>;

  constructor(name: string, args: ContainerArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:Container", name, {}, componentOptions(opts, FORMER_TYPES));

    const inputs = containerInputs(this, args);
    const handover: Promise<Handover> = args.builtIn
      ? Promise.resolve({})
      : beginHandover({ component: this, name, inputs, aliases: opts?.aliases });
    const container = new docker.Container(
      name,
      {
        ...inputs,
        ...(!args.job && keepNetworks({ component: this, name, inputs, restarts: args.builtIn === true })),
        mounts: handover.then(({ mounts }) => mounts),
      },
      pulumi.mergeOptions(containerOptions(this, opts), {
        ignoreChanges: ignoredInputs(args),
        replacementTrigger: replacementTrigger(args, inputs, opts?.replacementTrigger),
        // After an update that failed because of a missing alias, the state has this component, and Pulumi no longer passes its aliases on.
        ...(opts?.aliases && { aliases: [handover.then(({ urn }) => urn ?? { name })] }),
        ...(args.job && { additionalSecretOutputs: ["containerLogs"] }),
      }),
    );
    watchStart(this, args, inputs, container.id);
    warnIfOutdated(container, args, inputs);
    const handedOver = Promise.all([handover, valueIfKnown(container.id)]).then(([{ finish }, id]) => finish?.(id));

    const done = gated(args.job ? succeeded(container) : container.id, handedOver);
    const ready = <T>(value: pulumi.Input<T>) => gated(value, done);
    this.containerId = done;
    this.containerName = ready(container.name);
    this.address = ready(addressOf(container, args.network));
    this.hostname = ready(container.hostname);
    this.hostPorts = ready(hostPortsOf(container, inputs));
    const { containerId, containerName, address, hostname, hostPorts } = this;
    this.registerOutputs({ containerId, containerName, address, hostname, hostPorts });
  }
}

const FORMER_TYPES = ["dockernet:index:LabContainer", "dockernet:index:PublishedService"];

/** The id of a job, once it has exited with code 0. */
const succeeded = ({ id, urn, exitCode, containerLogs }: docker.Container): pulumi.Output<string> =>
  pulumi.unsecret(
    pulumi.all([id, urn, exitCode, containerLogs]).apply(([known, urn, code = 0, logs = ""]) => {
      if (code === 0) return known;
      throw new pulumi.RunError(
        `the job ended with exit code ${code}; its last output:\n${lastLines(logs)}\n` +
          `Fix the cause, then run it again: pulumi up --replace ${quote(urn)}`,
      );
    }),
  );
