import {
  type Finding,
  nonEmptyOrUndefined,
  ok,
  warning,
} from "../../../components/internal/index.ts";
import { hostsOf, isLabOnGoneHost } from "../../../stacks/settings/placement.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import { WORKSTATION_LABEL } from "./finding.ts";

const id = "placement";

/**
 * Reports where each single-host lab runs. Warns if a lab runs on the workstation although the
 * settings list hosts, because the user may expect the lab to run on those hosts.
 */
export const judgePlacement = (config: Config): Finding[] =>
  config.labs.flatMap((lab) => {
    const hosts = hostsOf(config, lab);
    if (hosts === "all") return [];
    const alive = config.hosts.find(({ gone }) => !gone);
    const fix = alive && `to run it on a host, set dockernet:${lab}: {host: ${alive.name}}`;
    if (isLabOnGoneHost(config, lab))
      return warning(id, `lab ${lab} is left out, because its host is gone`, { fix });
    const what = `lab ${lab} runs on ${nonEmptyOrUndefined(hosts ?? [WORKSTATION_LABEL])}`;
    return hosts === undefined && alive ? warning(id, what, { fix }) : ok(id, what);
  });
