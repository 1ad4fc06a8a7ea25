import * as pulumi from "@pulumi/pulumi";
import type { Container } from "../Container.ts";
import { childOptions, componentOptions } from "../lib/pulumi/childOptions.ts";
import { ensureCommandProvider } from "../lib/pulumi/commandProvider.ts";
import { engineOf } from "../lib/pulumi/engine.ts";
import { dockerProviderOf, providerHosts } from "../lib/pulumi/engineShell.ts";
import { recordedState } from "../lib/pulumi/recorded.ts";
import { asRefusal, declareChildrenAsync, possibleUrns, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { ComposeError, findCompose, HOW_TO_GET_COMPOSE } from "./command.ts";
import { ProjectResources } from "./declare.ts";
import { chooseImages } from "./images/choose.ts";
import { type History, historyOf } from "./plan/history.ts";
import { planProject } from "./plan/plan.ts";
import type { ComposeHostPaths, Place } from "./plan/types.ts";
import { preflight } from "./preflight.ts";
import { type ComposeSource, type Project, readProject } from "./readProject.ts";
import type { ComposeSite, Placement } from "./sites.ts";

export interface ComposeProjectArgs extends ComposeSource, ComposeHostPaths {
  /**
   * The host address to listen on for published ports that have no address in the Compose file.
   * Docker Compose listens on all addresses; set `0.0.0.0` to get that behaviour.
   * @default "127.0.0.1"
   */
  readonly publishAddress?: pulumi.Input<string>;
  /**
   * The Compose project that the lab `app` has already planned for its hosts. If `placement`
   * is set, the other arguments have no effect.
   * @internal
   */
  readonly placement?: Placement;
}

/** A container of a Compose project. */
export interface ComposeContainer {
  /** The container's id; it changes when the container is recreated. */
  readonly containerId: string;
  /** The container's name on the engine, such as `shop-web-1`. */
  readonly containerName: string;
  /**
   * The container's IPv4 address on its first network, by `priority` and then by name. Empty if the
   * container has no network of its own.
   */
  readonly address: string;
  /**
   * The host port of each published port, keyed by container port and protocol, such as `80/tcp`.
   */
  readonly hostPorts: Record<string, number>;
}

/**
 * The application of a Compose file: a {@link Container} for each replica of a service, a
 * {@link BridgeNetwork} for each network, and a {@link ServiceImage} for each image. Docker Compose
 * 2.18.1 or newer must be installed, because Compose parses the file. A file with an unsupported
 * key is refused before any change (docs/guides/from-compose.md).
 *
 * The project mounts the named volumes that `docker compose` has created, and a destroy keeps those
 * volumes. On a {@link RemoteEngine}, images are built on the remote engine, and files that
 * services mount from the project's folder are copied to the remote host. The values of
 * `environment` and the contents of secrets and configs are encrypted in Pulumi's state.
 *
 * The outputs of a service are known once its container is ready.
 *
 * @example
 * ```ts
 * import { ComposeProject } from "dockernet";
 *
 * const shop = new ComposeProject("shop", { files: ["compose.yaml"] });
 * export const { services } = shop;
 * ```
 */
export class ComposeProject extends pulumi.ComponentResource {
  /**
   * The project's name, which is the prefix of the names of its containers, networks and volumes.
   */
  readonly projectName: pulumi.Output<string>;
  /**
   * The container of each service, keyed by service name. For a service with several replicas, the
   * entry is the first replica.
   */
  readonly services: pulumi.Output<Record<string, ComposeContainer>>;
  /** All containers of the project, keyed by container name. */
  readonly containers: pulumi.Output<Record<string, ComposeContainer>>;

  constructor(name: string, args: ComposeProjectArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:ComposeProject", name, {}, componentOptions(opts));
    ensureCommandProvider(this, name);

    const project = args.placement?.plan.project ?? readOrRefuse(this, args);
    for (const warning of project.warnings) void pulumi.log.warn(warning, this);

    const declared = declareChildrenAsync(this, async () => {
      const history = historyOf(await possibleUrns(this), await recordedState());
      const placement = args.placement ?? (await onOwnEngine(this, project, history, args, opts));
      await preflight(this, placement, history);
      const images = await chooseImages(this, placement, history);
      return new ProjectResources(this, name, placement, images, opts?.dependsOn);
    });
    const outputs = declared.then(({ containers }) => containerOutputs(containers));
    const released = declared.then(({ release }) => release.warnOfChangedAddresses(this));
    this.projectName = pulumi.output(project.model.name);
    this.services = pulumi.output(outputs.then(({ services }) => services));
    this.containers = pulumi.output(outputs.then(({ containers }) => containers));
    // Register the outputs only after all children are declared. An inline Pulumi program ends as
    // soon as no registration is pending, and Pulumi would then delete the resources that were not
    // declared yet. Only `projectName` is registered, because the state already records the other
    // outputs with each container.
    this.registerOutputs(
      Promise.allSettled([outputs, released]).then(() => ({ projectName: this.projectName })),
    );
  }
}

/** Plans all services on the engine of the component's provider. */
async function onOwnEngine(
  component: pulumi.Resource,
  project: Project,
  history: History,
  args: ComposeProjectArgs,
  opts?: pulumi.ComponentResourceOptions,
): Promise<Placement> {
  const provider = dockerProviderOf(component);
  const site: ComposeSite = {
    ssh: provider && providerHosts.get(provider),
    options: childOptions(opts, {}),
    publishAddress: args.publishAddress ?? "127.0.0.1",
    labels: {},
  };
  // The plan is stored in clear, so the plan must not have a secret address.
  const isSecret = await pulumi.isSecret(pulumi.output(site.publishAddress));
  const place: Place = {
    access: await accessOf(component, site),
    publishAddress: isSecret ? undefined : await valueIfKnown(site.publishAddress),
  };
  return { plan: planProject(project, () => place, args, history), siteOn: () => site };
}

async function accessOf(
  component: pulumi.Resource,
  { ssh }: ComposeSite,
): Promise<Place["access"]> {
  if (ssh) return "ssh";
  return (await engineOf(component))?.shell.isRemote ? "api" : "local";
}

function readOrRefuse(component: pulumi.Resource, source: ComposeSource): Project {
  try {
    const command = findCompose();
    if (!command) throw new ComposeError(HOW_TO_GET_COMPOSE);
    return readProject(source, command, process.cwd());
  } catch (error) {
    throw asRefusal(error, component);
  }
}

type ContainerOutputs = Pick<Container, keyof ComposeContainer>;

function containerOutputs(byService: ReadonlyMap<string, ReadonlyMap<string, Container>>) {
  const services: Record<string, ContainerOutputs> = {};
  const containers: Record<string, ContainerOutputs> = {};
  for (const [service, replicas] of byService) {
    for (const [name, { containerId, containerName, address, hostPorts }] of replicas) {
      containers[name] = { containerId, containerName, address, hostPorts };
      if (!Object.hasOwn(services, service)) services[service] = containers[name];
    }
  }
  return { services, containers };
}
