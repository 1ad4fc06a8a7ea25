import { type ProjectRecord, parseRecord } from "../../components/compose/plan/record.ts";
import { PROJECT_TYPE } from "../../components/compose/plan/resourceNames.ts";
import { DOCKER_PROVIDER } from "../../components/host/machines/recorded.ts";
import { MACHINE_LABEL, parseMachineId } from "../../components/internal/util/identity.ts";
import { nameIn, typeIn } from "../../components/internal/util/urn.ts";
import { asSecret, hasSecret, revealed } from "./secrets.ts";
import { labelsOf, type StateResource } from "./state.ts";

/** The machine id of a project's site; undefined for a project without `hosts`. */
type Site = string | undefined;

/**
 * If `resource` is the record of a Compose project, removes the services of the lost machines from
 * the record. The rest of the record goes on guarding the data on the other hosts.
 */
export function withoutLostServices(
  resource: StateResource,
  resources: readonly StateResource[],
  forgotten: readonly StateResource[],
): StateResource {
  const { urn, parent: project = "", inputs, outputs } = resource;
  if (typeIn(project) !== PROJECT_TYPE || nameIn(urn) !== `${nameIn(project)}-record`)
    return resource;
  const former = revealed(inputs?.environment) as Record<string, string> | undefined;
  if (!former?.RECORD) return resource;
  const record = parseRecord(former.RECORD);
  const lost = lostSites(project, record, resources, forgotten);
  if (lost.length === 0) return resource;

  const services = Object.entries(record.services).filter(
    ([, { machine }]) => !lost.includes(machine),
  );
  const sites = record.sites?.filter(({ machine }) => !lost.includes(machine));
  const lostNotices = lost.map((site) =>
    site === undefined ? "kept:" : `kept on ${parseMachineId(site).host}:`,
  );
  const notices = former.KEPT?.split("\n").filter(
    (line) => !lostNotices.some((start) => line.startsWith(start)),
  );
  const variables = {
    ...former,
    RECORD: JSON.stringify({ ...record, services: Object.fromEntries(services), sites }),
    KEPT: notices?.join("\n"),
  };
  const environment = hasSecret(inputs?.environment) ? asSecret(variables) : variables;
  return { ...resource, inputs: { ...inputs, environment }, outputs: { ...outputs, environment } };
}

function lostSites(
  project: string,
  record: ProjectRecord,
  resources: readonly StateResource[],
  forgotten: readonly StateResource[],
): Site[] {
  const components = resources.filter(({ parent }) => parent === project).map(({ urn }) => urn);
  const own = resources.filter(({ parent = "" }) => components.includes(parent));
  const belongsTo = (site: Site, each: StateResource): boolean => {
    if (site === undefined) return each.type.startsWith("docker:");
    if (each.type !== DOCKER_PROVIDER) return labelsOf(each)[MACHINE_LABEL] === site;
    return nameIn(each.urn) === `${nameIn(project)}-${parseMachineId(site).host}`;
  };
  const sites = new Set(Object.values(record.services).map(({ machine }) => machine));
  return [...sites].filter((site) => {
    const onSite = own.filter((each) => belongsTo(site, each));
    // A refused update may have registered the provider of the next machine, under the same name.
    const objects = onSite.filter(({ type }) => type !== DOCKER_PROVIDER);
    const isForgotten = (each: StateResource): boolean => forgotten.includes(each);
    return onSite.some(isForgotten) && objects.every(isForgotten);
  });
}
