import * as pulumi from "@pulumi/pulumi";
import { watchDeletions } from "../host/data/deletions.ts";
import { isPlain } from "../internal/pulumi/checked.ts";
import { componentOptions } from "../internal/pulumi/childOptions.ts";
import { ensureCommandProvider } from "../internal/pulumi/commandProvider.ts";
import { knownLater } from "../internal/pulumi/gated.ts";
import { logWarning } from "../internal/pulumi/log.ts";
import { asRefusal, declareChildrenAsync, possibleUrns } from "../internal/pulumi/sdk.ts";
import { recordedState } from "../internal/state/fromSdk.ts";
import { wholeNumberProblem } from "../internal/util/numbers.ts";
import type { ComposeExpectation, ComposeProjectArgs } from "./args.ts";
import { planAndConnect } from "./connect/connect.ts";
import { watchVmsEarly, withVms } from "./connect/replacedVms.ts";
import { ProjectResources } from "./declare/declare.ts";
import { layGroundwork } from "./declare/groundwork.ts";
import { type ComposeContainer, containerOutputs } from "./declare/outputs.ts";
import { digestsIn, historyOf, type SettingsDigests } from "./plan/history.ts";
import { checkExpectations, refuseWrongExpectations } from "./prove/expect/check.ts";
import { ComposeError, findCompose, HOW_TO_GET_COMPOSE } from "./read/command.ts";
import { type Project, readProject, throwIfComposeProblems } from "./read/readProject.ts";
import { secretSizeProblems } from "./read/secretSizes.ts";
import { variableTexts } from "./read/variables/inputs.ts";
import { plainSecretProblems } from "./read/variables/plainSecrets.ts";
import { chooseImages } from "./review/images/choose.ts";
import { preflight } from "./review/preflight.ts";
import { announceServices, restingServices } from "./review/stores.ts";

export type { ComposeContainer, ComposeExpectation, ComposeProjectArgs };

/**
 * The application of a Compose file: a {@link Container} for each replica of a service, a
 * {@link BridgeNetwork} for each network, and a {@link ServiceImage} for each image. Docker Compose
 * 2.18.1 or newer must be installed, because Compose parses the file. A file with an unsupported
 * key is refused before any change (docs/reference/compose-files.md).
 *
 * The project mounts the named volumes that `docker compose` has created, and a destroy keeps those
 * volumes. On `hosts` or a {@link RemoteEngine}, images are built on the remote engine, and files
 * that services mount from the project's folder are copied to the remote host. The values of
 * `environment` and the contents of secrets and configs are encrypted in Pulumi's state, and so is
 * a key such as `command` that repeats them.
 *
 * The outputs of a service are known once its container is ready. `up` ends with the checks of
 * `expect`.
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
    watchDeletions();
    watchVmsEarly({ component: this, args });

    const { variables = {} } = args;
    // Without outputs among the variables, the constructor itself refuses a wrong file.
    const reading = isPlain(variables)
      ? readOrRefuse(this, args, variables as Record<string, string>)
      : variableTexts(variables).then((texts) => readOrRefuse(this, args, texts));

    const declared = declareChildrenAsync(this, async () => {
      const project = await reading;
      throwIfComposeProblems(await secretSizeProblems(project.model, variables));
      await refuseWrongExpectations(project.model, args);
      throwIfComposeProblems(await plainSecretProblems(variables));
      for (const warning of project.warnings) void logWarning(warning, this);
      const recorded = historyOf(await possibleUrns(this), await recordedState());
      const given = { component: this, name, args, opts, history: recorded };
      await announceServices(given, project.model);
      const context = await withVms(given);
      const { history } = context;
      const connected = await planAndConnect(context, project);
      const surveys = await preflight(context, connected);
      const images = await chooseImages(this, connected, history);
      const resting = await restingServices(context, connected);
      const groundwork = layGroundwork({ ...context, resting }, connected, surveys, images);
      return new ProjectResources(context, connected, groundwork);
    });
    const outputs = declared.then(({ connected, containers }) =>
      containerOutputs(connected, containers),
    );
    // The outputs already report a project that could not be declared.
    const released = declared.then(
      (resources) => conclude(resources).catch((error) => Promise.reject(asRefusal(error, this))),
      () => undefined,
    );
    this.projectName = pulumi.output(Promise.resolve(reading).then(({ model }) => model.name));
    this.services = pulumi.output(outputs.then(({ services }) => services));
    this.containers = pulumi.output(outputs.then(({ containers }) => containers));
    // Register the outputs only after all children are declared. An inline Pulumi program ends as
    // soon as no registration is pending, and Pulumi would then delete the resources that were not
    // declared yet. The state already records `services` and `containers` with each container.
    this.registerOutputs(
      Promise.all([released, Promise.allSettled([outputs])]).then(async ([newDigests]) => ({
        projectName: this.projectName,
        digests: await digestsToRecord(this, newDigests),
      })),
    );
  }
}

/** Returns the digests of the containers' settings, unless the update has failed or is a preview. */
async function conclude(resources: ProjectResources): Promise<SettingsDigests | undefined> {
  const { release, context, networks, paths, groundwork } = resources;
  const [outcomes, areStartsProven] = await Promise.all([
    release.conclude(context.component, networks),
    groundwork.areStartsProven,
  ]);
  if (!outcomes) return undefined;
  await checkExpectations(resources, paths, outcomes);
  if (pulumi.runtime.isDryRun()) return undefined;
  return groundwork.forecast.digestsAfter(outcomes, areStartsProven);
}

/** The digests are secret, because a short password could be guessed from a digest. */
async function digestsToRecord(
  project: pulumi.Resource,
  newDigests: SettingsDigests | undefined,
): Promise<pulumi.Output<SettingsDigests> | undefined> {
  if (pulumi.runtime.isDryRun()) return knownLater(true);
  const digests = newDigests ?? digestsIn(await possibleUrns(project), await recordedState());
  return digests && pulumi.secret(digests);
}

function readOrRefuse(
  component: pulumi.Resource,
  args: ComposeProjectArgs,
  variables: Readonly<Record<string, string>>,
): Project {
  try {
    const problem = wholeNumberProblem("healthTimeoutSec", args.healthTimeoutSec, 1);
    if (problem) throw new ComposeError(problem);
    const command = args.composeCommand ?? findCompose();
    if (!command) throw new ComposeError(HOW_TO_GET_COMPOSE);
    return readProject(args, command, process.cwd(), variables);
  } catch (error) {
    throw asRefusal(error, component);
  }
}
