import { askEarly } from "../../internal/pulumi/probing.ts";
import type { ComposePlan, PlannedSite } from "../plan/types.ts";
import { surveySite } from "../review/survey.ts";
import { engineOnHost } from "./ask.ts";
import { givenEngineOf, sshHostNamed } from "./names.ts";
import { mayHostsBeStartedFirst } from "./preview.ts";
import type { EarlyAnswers, ProjectContext } from "./types.ts";

/**
 * Reads the project's hosts while its dependencies still probe for drift, and so saves an unchanged
 * update four round trips.
 */
export function askHostsEarly(context: ProjectContext, plan: ComposePlan): EarlyAnswers {
  const sites = plan.sites.filter((site) => changesOnlyByScripts(context, site));
  const questions = new Map(sites.map((site) => [site.host, askHost(context, plan, site)]));
  return {
    membershipOf: async (host) => questions.get(host)?.membership(),
    async surveyOf(site, engine) {
      const answer = await questions.get(site.host)?.survey();
      // A transformation may have sent the host's provider elsewhere.
      return answer?.channel === engine.channel ? answer.survey : undefined;
    },
  };
}

/** Only a host script voids an early answer, so no other resource may precede the project. */
function changesOnlyByScripts(context: ProjectContext, { host = "" }: PlannedSite): boolean {
  const { args, history } = context;
  const isInUse = Object.values(history.record?.services ?? {}).some((each) => each.host === host);
  return isInUse && !givenEngineOf(args, host) && !mayHostsBeStartedFirst(context);
}

function askHost(
  { component, args, history }: ProjectContext,
  plan: ComposePlan,
  site: PlannedSite,
) {
  const host = sshHostNamed(args, site.host ?? "");
  const hasOverlays = plan.networks.some(({ driver }) => driver === "overlay");
  const membership = askEarly(async () =>
    hasOverlays ? (await engineOnHost(component, host))?.swarm() : undefined,
  );
  const survey = askEarly(async () => {
    const engine = await engineOnHost(component, host);
    if (!engine) return undefined;
    const found = await surveySite({ plan, site, history }, engine, host.sudo);
    return { channel: engine.channel, survey: found };
  });
  return { membership, survey };
}
