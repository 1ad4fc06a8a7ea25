import * as pulumi from "@pulumi/pulumi";
import { type Engine, engineOf } from "../lib/pulumi/engine.ts";
import { reportUnknown } from "../lib/pulumi/probing.ts";
import { recordedOfType, recordedState } from "../lib/pulumi/recorded.ts";
import { possibleUrns } from "../lib/pulumi/sdk.ts";
import { NETWORK_TYPE } from "../network/declareNetwork.ts";
import { engineProblems } from "./engineChecks.ts";
import { type MountedFiles, mountedPaths, readMountedFiles } from "./mountedFiles.ts";
import { throwIfComposeProblems } from "./readProject.ts";
import { changeProblems, type ProjectRecord, previousProjectStateOf, recordOf } from "./record.ts";
import { runningServices } from "./services.ts";
import { type ComposeSite, type Placement, placesByNetwork } from "./sites.ts";

/**
 * The result of the preflight checks for one engine, gathered before any resource is declared on
 * that engine.
 */
export interface CheckedSite {
  /**
   * The Docker engine that the preflight checks inspected. Undefined under Pulumi's test mocks, and
   * in a preview that does not know the engine's address yet.
   */
  readonly engine: Engine | undefined;
  /**
   * The files to copy to the engine's host. Undefined if the engine can mount the workstation's
   * files directly.
   */
  readonly mounted: MountedFiles | undefined;
}

export interface Preflight {
  readonly record: ProjectRecord;
  readonly sites: ReadonlyMap<ComposeSite, CheckedSite>;
}

/**
 * Checks a Compose project against the Pulumi state and against the engines that will run the
 * project. Throws a ComposeError if the update must not go ahead.
 */
export async function preflight(
  component: pulumi.Resource,
  placement: Placement,
): Promise<Preflight> {
  const { project, siteOf } = placement;
  const record = recordOf(project, siteOf);
  const last = previousProjectStateOf(await possibleUrns(component), await recordedState());
  throwIfComposeProblems(changeProblems(project, record, last));

  const sites = new Set(runningServices(project.model).map(([name]) => siteOf(name)));
  const checks = [...sites].map(
    async (site) =>
      [site, await checkSite(component, placement, site, last?.usedVolumes ?? [])] as const,
  );
  return { record, sites: new Map(await Promise.all(checks)) };
}

async function checkSite(
  component: pulumi.Resource,
  { project, siteOf }: Placement,
  site: ComposeSite,
  usedVolumes: readonly string[],
): Promise<CheckedSite> {
  const { model } = project;
  const services = runningServices(model).filter(([name]) => siteOf(name) === site);
  const mounting = services
    .map(([name]) => name)
    .filter((name) => mountedPaths(project, name).length > 0);
  const mounted =
    site.ssh &&
    readMountedFiles(
      project,
      services.map(([name]) => name),
    );
  const engine = await engineOf(component, site.options.provider);
  if (!engine) return { engine, mounted };
  if (engine.shell.isRemote && !site.ssh) throwIfComposeProblems(mounting.map(uncopiedProblem));

  const networks = [...placesByNetwork(model, siteOf)];
  const bridges = networks
    .filter(([key, sites]) => sites.length === 1 && !model.networks?.[key]?.external)
    .map(([key]) => key);
  const ownNetworks = (await recordedOfType<{ id: string }>(NETWORK_TYPE)).flatMap(
    ({ id }) => id ?? [],
  );
  const where = site.host === undefined ? "" : `on ${site.host}: `;
  const problems = await engineProblems({
    engine,
    model,
    services,
    bridges,
    ownNetworks,
    usedVolumes,
  }).catch(async (error: Error) => {
    const reason =
      `${where}cannot check the engine's containers, volumes and networks: ` + `${error.message}`;
    if (!pulumi.runtime.isDryRun()) return [reason];
    // An unreachable engine does not fail a preview, because the update may start the engine's host
    // first.
    await reportUnknown(reason, component);
    return [];
  });
  throwIfComposeProblems(
    problems.map((problem) => (problem.startsWith(where) ? problem : `${where}${problem}`)),
  );
  return { engine, mounted };
}

const uncopiedProblem = (service: string): string =>
  `services.${service}.volumes: the engine is on another host, ` +
  "and only a RemoteEngine gets copies of the project's files. " +
  "Use a RemoteEngine, put the files into the image, or mount an absolute path of that host";
