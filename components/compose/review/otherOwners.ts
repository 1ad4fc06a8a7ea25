import { DIGESTS_LABEL } from "../../internal/util/digest.ts";
import { COMPOSE_PROJECT, GWBRIDGE, isEngineNetwork } from "../../internal/util/dockerNames.ts";
import { ownerInLabels } from "../../internal/util/identity.ts";
import type { InspectedContainer, InspectedNetwork } from "../../internal/util/inspected.ts";
import { abridged } from "../../internal/util/lists.ts";
import { quoteIfNeeded } from "../../internal/util/quote.ts";
import { collide, describeAsset, isData, keyOf } from "../plan/holdings.ts";
import type { Asset, Holding } from "../plan/types.ts";
import { assetsOfContainer, assetsOfNetwork, newHoldings, serviceLabelOf } from "./held.ts";
import { containersOfCompose } from "./movingIn.ts";
import type { Problem, RuleInput } from "./types.ts";

// Finds what the plan needs, but somebody else has on the engine. That may be production, so the
// advice changes this project, and never removes an object that is in use.

interface Owner {
  readonly name: string;
  /** A further way out, for this kind of owner. */
  readonly alternative?: string;
  /** True if the owner has the name of this stack, whose state lacks the object. */
  readonly isNamesake?: boolean;
}

interface ForeignObject {
  readonly owner: Owner;
  readonly assets: readonly Asset[];
  /** The Compose service of a container. */
  readonly service?: string;
}

export function otherOwnerProblems(context: RuleInput): Problem[] {
  const wanted = newHoldings(context);
  const byOwner = new Map<string, { owner: Owner; taken: Holding[] }>();
  for (const object of foreignObjects(context)) {
    const taken = wanted.filter((holding) => isTakenBy(object, holding));
    if (taken.length === 0) continue;
    const earlier = byOwner.get(object.owner.name)?.taken ?? [];
    byOwner.set(object.owner.name, { owner: object.owner, taken: [...earlier, ...taken] });
  }
  return [...byOwner.values()].map(({ owner, taken }) => {
    if (owner.isNamesake) return namesakeProblem(context, taken);
    const fixes = abridged(taken.map((holding) => fixFor(context, holding)));
    const lines = [
      `${owner.name} already has ${abridged(taken.map(describeAsset))}.`,
      `To run this project beside that owner, ${fixes}.`,
    ];
    if (owner.alternative) lines.push(owner.alternative);
    return { id: "taken", message: lines.join("\n") };
  });
}

/** Another project name would start with empty volumes, and the volumes are in nobody's way. */
function namesakeProblem({ ownStack }: RuleInput, taken: readonly Holding[]): Problem {
  const objects = abridged(taken.filter((holding) => !isData(holding)).map(describeAsset));
  const lines = [
    `a stack named ${ownStack?.name}, like this stack, has ${objects || "a container"}, which this state lacks.`,
    "First check with pulumi whoami -v that you use the right backend.",
    ...(ownStack?.recovery ?? []),
  ];
  return { id: "taken", message: lines.join("\n") };
}

/**
 * Other containers, such as a backup tool, may mount the project's data. Only a second instance of
 * the same service is refused, unless the Compose file says that the data is not the project's.
 */
function isTakenBy({ assets, service }: ForeignObject, holding: Holding): boolean {
  if (isData(holding) && (holding.isExternal || service !== holding.holder)) return false;
  return assets.some((asset) => collide(asset, holding));
}

function foreignObjects(context: RuleInput): ForeignObject[] {
  const { facts, history, plan } = context;
  if (!facts) return [];
  const isOwn = (id: string) => history.objects.get(id)?.isOwn;
  // `docker compose down` will remove Compose's containers and networks (movingIn.ts).
  const ofCompose = containersOfCompose(context);
  const isOfCompose = ({ Labels }: InspectedNetwork) =>
    ofCompose.length > 0 && Labels?.[COMPOSE_PROJECT] === plan.project.model.name;
  const containers = facts.containers
    .filter((container) => !isOwn(container.Id) && !ofCompose.includes(container))
    .map((container) => ({
      owner: ownerOfContainer(context, container),
      assets: assetsOfContainer(container),
      service: serviceLabelOf(container),
    }));
  const networks = facts.networks
    .filter((network) => !isOwn(network.Id) && !isOfCompose(network))
    .map((network) => ({
      owner: ownerOfNetwork(context, network),
      assets: assetsOfNetwork(network),
    }));
  const overlays = facts.overlays
    .filter(({ Name }) =>
      plan.networks.some(({ name, driver }) => name === Name && driver === "bridge"),
    )
    .map(
      ({ Name }): ForeignObject => ({
        owner: { name: "an overlay network" },
        assets: [{ kind: "network name", value: Name }],
      }),
    );
  return [...containers, ...networks, ...overlays];
}

function markedOwner(
  { history, ownStack }: RuleInput,
  id: string,
  labels: Readonly<Record<string, string>>,
): Owner | undefined {
  const resource = history.objects.get(id)?.resource;
  if (resource !== undefined) {
    return {
      name: `the resource ${resource} of this stack`,
      alternative:
        "If you renamed the ComposeProject, give it the option aliases. " +
        "If the project replaces that resource, remove the resource in a separate update.",
    };
  }
  const stack = ownerInLabels(labels);
  if (stack === undefined) return undefined;
  return { name: `the stack ${stack}`, isNamesake: stack === ownStack?.name };
}

function ownerOfContainer(context: RuleInput, { Id, Name, Config }: InspectedContainer): Owner {
  const labels = Config.Labels ?? {};
  const marked = markedOwner(context, Id, labels);
  if (marked) return marked;
  const project = labels[COMPOSE_PROJECT];
  if (project === undefined) return { name: `the container ${Name.slice(1)}` };
  const tool = DIGESTS_LABEL in labels ? "another stack" : "Docker Compose";
  return { name: `the project ${project} of ${tool}` };
}

function ownerOfNetwork(context: RuleInput, { Id, Name, Labels }: InspectedNetwork): Owner {
  const marked = markedOwner(context, Id, Labels ?? {});
  if (marked) return marked;
  const members = (context.facts?.containers ?? []).filter(
    ({ NetworkSettings }) => NetworkSettings.Networks?.[Name],
  );
  const ofSameProject = members.find(({ Config }) =>
    Name.startsWith(`${Config.Labels?.[COMPOSE_PROJECT]}_`),
  );
  if (ofSameProject && !context.history.objects.get(ofSameProject.Id)?.isOwn)
    return ownerOfContainer(context, ofSameProject);
  const name = `the network ${Name}, which this stack did not create,`;
  if (isEngineNetwork(Name) || Name === GWBRIDGE) return { name };
  const join = "To join that network instead, mark it external: true.";
  if (members.length > 0) return { name, alternative: join };
  const removal = `docker network rm ${quoteIfNeeded(Name)}`;
  return { name, alternative: `${join} If the network is a leftover, run ${removal}` };
}

function fixFor({ plan, site }: RuleInput, holding: Holding): string {
  const { model } = plan.project;
  const { kind, value, holder } = holding;
  const renameProject = `set projectName to another name than ${model.name}`;
  if (kind === "folder") {
    const isManaged = site.access === "ssh" && plan.hostFolder === undefined;
    return isManaged ? renameProject : "set hostFolder to a folder of its own";
  }
  if (kind === "container name" && model.services[holder]?.container_name === undefined)
    return renameProject;
  if (kind === "container name") return `change ${keyOf(holding)}.container_name`;
  if (value.startsWith(`${model.name}_`)) return renameProject;
  return `give ${keyOf(holding)} another ${kind}`;
}
