import * as pulumi from "@pulumi/pulumi";
import { packagedImage } from "../image/packagedImage.ts";
import { ServiceImage } from "../image/ServiceImage.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { ensureCommandProvider } from "../internal/pulumi/commandProvider.ts";
import { declareChildrenAsync, valueIfKnown } from "../internal/pulumi/sdk.ts";
import { portProblem } from "../internal/util/numbers.ts";
import { type Inputs, judge, planProbe } from "./plan.ts";
import { declareProbe } from "./probeStep.ts";

export interface ReachabilityArgs {
  /**
   * The sender: the id of a running container, such as {@link Container.containerId}. The sender's
   * image needs no shell.
   */
  readonly from: pulumi.Input<string>;
  /**
   * The target: the id of a running container on the same engine. The target must listen on `port`
   * by the time its id is known.
   */
  readonly to: pulumi.Input<string>;
  /** The TCP port that the target container listens on, not a port published on the host. */
  readonly port: pulumi.Input<number>;
  /**
   * Whether a connection must succeed (`open`), or must fail at each of the target's addresses and
   * published ports (`blocked`).
   */
  readonly expect: pulumi.Input<"open" | "blocked">;
  /**
   * The id of the image for the probe's temporary containers, on the same engine. The image needs
   * BusyBox, or bash and `timeout`.
   * @default - the engine builds `packagedImage("tiny")`, which needs Debian's image and packages
   */
  readonly image?: pulumi.Input<string>;
}

/**
 * An expectation that one container reaches a TCP port of another container, or does not. If the
 * expectation does not hold, `up` fails with the cause and a fix. **This detects a leak, and does
 * not block a leak**: the containers keep running as they are.
 *
 * The probe is a step that runs temporary containers in the network namespaces of the sender and
 * the target, so the probe needs no root. The probe runs again when either container is replaced,
 * when a container's networks or published ports change, and after a failure. A preview sends
 * nothing, and does not see a changed firewall rule. `blocked` holds only if the target listens on
 * the port.
 *
 * @example
 * ```ts
 * import { ComposeProject, packagedImage, Reachability, ServiceImage } from "dockernet";
 *
 * const image = new ServiceImage("probe", { source: packagedImage("tiny") }).imageId;
 * const { services } = new ComposeProject("store", { files: ["store.yaml"] });
 * const idOf = (service: string) => services.apply((all) => all[service]?.containerId ?? service);
 * new Reachability("web-db", { from: idOf("web"), to: idOf("db"), port: 5432, expect: "open", image });
 * new Reachability("proxy-db", { from: idOf("proxy"), to: idOf("db"), port: 5432, expect: "blocked", image });
 * ```
 */
export class Reachability extends pulumi.ComponentResource {
  /**
   * True, once the probe has shown that the expectation holds. A resource that uses this output
   * waits for the probe.
   */
  readonly holds: pulumi.Output<boolean>;

  constructor(name: string, args: ReachabilityArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:Reachability", name, {}, componentOptions(opts));
    ensureCommandProvider(this, name);
    const { from, to, port, expect } = args;
    const valid = checked(this, { from, to, port, expect }, argumentProblem);
    const ownImage = () =>
      new ServiceImage(
        name,
        { source: packagedImage("tiny") },
        childOptions(opts, { parent: this }),
      ).imageId;
    const inputs = pulumi
      .all([valid, args.image ?? ownImage()])
      .apply(([known, image]): Inputs => ({ ...known, image }));

    const verdict = declareChildrenAsync(this, async () => {
      const plan = await planProbe(this, await valueIfKnown(inputs));
      const step = declareProbe(this, name, plan, inputs, opts);
      return { holds: step.stdout.apply((printed) => judge(this, plan, printed)) };
    });
    this.holds = pulumi.output(verdict.then(({ holds }) => holds));
    // Registering the probe's pending result as the component's outputs keeps an Automation API
    // program running until the probe has ended. An error is dropped here because the output
    // `holds` already reports it.
    this.registerOutputs(verdict.catch(() => ({})));
  }
}

function argumentProblem({ port, expect }: Omit<Inputs, "image">): string | undefined {
  if (!["open", "blocked"].includes(expect))
    return `expect: expected open or blocked, got ${JSON.stringify(expect)}`;
  return portProblem("port", port);
}
