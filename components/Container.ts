import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { componentOptions } from "./lib/childOptions.ts";
import { addressOf } from "./lib/containerAddress.ts";
import type { ContainerArgs } from "./lib/containerArgs.ts";
import { containerInputs, ignoredInputs } from "./lib/containerInputs.ts";
import { containerOptions } from "./lib/containerOptions.ts";
import { lastLines, watchStart } from "./lib/containerOutput.ts";
import type { Publish } from "./lib/containerParts.ts";
import { replacementTrigger, warnIfOutdated } from "./lib/containerTrigger.ts";
import { gated } from "./lib/gated.ts";

export type { ContainerArgs, Publish };

/**
 * A hardened container: no new privileges, and only the listed capabilities. For the keys of a Compose file see docs/compose.md.
 *
 * Let each container of a user-defined network depend on the previous one (`dependsOn`), or engines up to 28.0 may refuse to remove
 * the network (docs/design.md).
 *
 * All outputs are known once the container is ready: its health check passes, or without one it has stayed up for 3 seconds. A
 * container that does not get there fails the `up`, which shows its last output unless you pass a provider.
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
  /** Its IPv4 address when Pulumi last started or refreshed it; empty on the networks `none` and `host`. */
  readonly address: pulumi.Output<string>;
  /** Its hostname. */
  readonly hostname: pulumi.Output<string>;

  constructor(name: string, args: ContainerArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:Container", name, {}, componentOptions(opts, FORMER_TYPES));

    const inputs = containerInputs(this, args);
    const container = new docker.Container(
      name,
      inputs,
      pulumi.mergeOptions(containerOptions(this, opts), {
        ignoreChanges: ignoredInputs(args),
        replacementTrigger: replacementTrigger(inputs, opts?.replacementTrigger),
        ...(args.job && { additionalSecretOutputs: ["containerLogs"] }),
      }),
    );
    watchStart(this, inputs, container.id);
    warnIfOutdated(container, inputs);

    const done = args.job ? succeeded(container) : container.id;
    const ready = <T>(value: pulumi.Input<T>) => gated(value, done);
    this.containerId = done;
    this.containerName = ready(container.name);
    this.address = ready(addressOf(container, args.network));
    this.hostname = ready(container.hostname);
    const { containerId, containerName, address, hostname } = this;
    this.registerOutputs({ containerId, containerName, address, hostname });
  }
}

const FORMER_TYPES = ["dockernet:index:LabContainer", "dockernet:index:PublishedService"];

/** The id of a job, once it has ended with exit code 0. */
const succeeded = ({ id, urn, exitCode, containerLogs }: docker.Container): pulumi.Output<string> =>
  pulumi.unsecret(
    pulumi.all([id, urn, exitCode, containerLogs]).apply(([known, urn, code = 0, logs = ""]) => {
      if (code === 0) return known;
      throw new pulumi.RunError(
        `the job ended with exit code ${code}; its last output:\n${lastLines(logs)}\n` +
          `When the cause is gone, run it again: pulumi up --replace '${urn}'`,
      );
    }),
  );
