import { mountsOf } from "../../container/args/mounts.ts";
import { isAnonymous } from "../../host/data/stores.ts";
import { COMPOSE_PROJECT } from "../../internal/util/dockerNames.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import { quoteIfNeeded } from "../../internal/util/quote.ts";
import { serviceLabelOf } from "./held.ts";
import { namingAdvice } from "./leftVolumes.ts";
import type { Problem, RuleInput } from "./types.ts";

/** Only Docker Compose sets this label, and Compose ignores containers that lack the label. */
const COMPOSE_HASH = "com.docker.compose.config-hash";
const COMPOSE_FOLDER = "com.docker.compose.project.working_dir";

export const containersOfCompose = ({ facts, plan }: RuleInput): InspectedContainer[] =>
  (facts?.containers ?? []).filter(
    ({ Config: { Labels } }) =>
      Labels?.[COMPOSE_PROJECT] === plan.project.model.name && COMPOSE_HASH in Labels,
  );

/**
 * Returns a problem while Docker Compose still has containers of the project. These containers are
 * the only record of where the data is, so the message says how to keep the data before `down`.
 */
export function movingInProblems(context: RuleInput): Problem[] {
  const containers = containersOfCompose(context);
  if (containers.length === 0) return [];
  const { model } = context.plan.project;
  const names = containers.map(({ Name }) => Name.slice(1)).sort();
  const lines = [`Compose still has containers of the project ${model.name}: ${names.join(", ")}.`];
  for (const folder of new Set(containers.flatMap((each) => otherFolderOf(context, each) ?? []))) {
    lines.push(
      `These containers mount files of the project's folder ${folder}. To keep that data, ` +
        `first set hostFolder to ${JSON.stringify(folder)}, and preview again.`,
    );
  }
  lines.push(
    "Once the preview reports nothing else, remove the containers, which keeps all named " +
      `volumes: docker compose --project-name ${quoteIfNeeded(model.name)} down`,
  );
  const anonymous = containers.flatMap((container) => {
    const volumes = mountsOf(container)
      .map(({ source = "", target }) => ({ source, target }))
      .filter(({ source }) => isAnonymous(source));
    return namingAdvice(model, serviceLabelOf(container), volumes).map(
      (advice) => `  ${container.Name.slice(1)}: ${advice}`,
    );
  });
  if (anonymous.length > 0) {
    lines.push(
      "That command leaves these anonymous volumes behind. " +
        "To keep using a volume, first name it in the Compose file:",
    );
  }
  return [{ id: "compose-running", message: [...lines, ...anonymous].join("\n") }];
}

/** Returns the folder in which Compose ran, if the plan resolves relative mounts elsewhere. */
function otherFolderOf(
  { plan, site }: RuleInput,
  { Config, Mounts }: InspectedContainer,
): string | undefined {
  const hasRelativeMount = site.services
    .flatMap(({ binds }) => binds)
    .some(({ projectPath, outsidePath }) => projectPath ?? outsidePath?.startsWith(".."));
  if (!hasRelativeMount || !Mounts.some(({ Type }) => Type === "bind")) return undefined;
  const planned = plan.hostFolder ?? (site.access === "local" ? plan.project.folder : undefined);
  const folder = Config.Labels?.[COMPOSE_FOLDER];
  return folder === planned ? undefined : folder;
}
