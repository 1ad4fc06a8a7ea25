import {
  onSite,
  type PlannedSite,
  reviewPlan,
  type Survey,
  surveySite,
} from "../../../components/compose/index.ts";
import {
  causeOf,
  type Finding,
  LOCAL_SHELL,
  ownerOf,
  problem,
  type StoredResource,
  skipped,
  warning,
} from "../../../components/internal/index.ts";
import { applicationHistory } from "../../../stacks/settings/application.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import { shellOn } from "../../hosts/overSsh.ts";
import type { PlannedHost } from "./host.ts";

/** Reviews the plan of the lab `app` as `up` does. `hosts` are the hosts that can be asked. */
export async function inspectApplication(
  { application: plan, identity }: Config,
  hosts: readonly PlannedHost[],
  state: readonly StoredResource[],
): Promise<Finding[]> {
  if (!plan) return [];
  // The class loads Pulumi's SDK, which would slow down the doctor of every other environment.
  const { Engine } = await import("../../../components/forLabs.ts");
  const history = applicationHistory(state);
  const surveys = new Map<PlannedSite, Survey>();
  const unchecked: Finding[] = [];
  const survey = async (site: PlannedSite): Promise<void> => {
    const { access } = hosts.find(({ name }) => name === site.host) ?? {};
    if (site.host !== undefined && !access) return;
    const shell = access ? shellOn(access) : LOCAL_SHELL;
    const isRemote = site.access !== "local";
    const engine = new Engine(
      { ...shell, environment: {}, isSecret: false, isRemote },
      process.env,
    );
    try {
      surveys.set(site, await surveySite({ plan, site, history }, engine, shell.sudo));
    } catch (error) {
      const what = `not compared with the engine, which up will do: ${causeOf(error)}`;
      unchecked.push(skipped("app-engine", onSite(site, what)));
    }
  };
  await Promise.all(plan.sites.map(survey));

  const ownStack = {
    name: ownerOf(identity),
    recovery: [`Then run: npx lab recover ${identity.stack}`],
  };
  const { problems, warnings } = reviewPlan(plan, history, surveys, ownStack);
  return [
    ...problems.map(({ id, message }) => problem(`app-${id}`, message)),
    ...warnings.map((message) => warning("app-data", message)),
    ...unchecked,
  ];
}
