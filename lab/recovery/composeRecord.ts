import { type ProjectRecord, parseRecord } from "../../components/compose/index.ts";
import {
  asSecret,
  ComposeRecord,
  DOCKER_PROVIDER,
  hasSecret,
  inPlain,
  isStepOf,
  MACHINE_LABEL,
  nameIn,
  parseMachineId,
  revealed,
  type StoredResource,
} from "../../components/internal/index.ts";
import { labelsOf } from "./state.ts";

/** The machine id of a project's site; undefined for a project without `hosts`. */
type Site = string | undefined;

/**
 * If `resource` is the record of a Compose project, removes the services of the lost machines from
 * the record. The rest of the record goes on guarding the data on the other hosts.
 */
export function withoutLostServices(
  resource: StoredResource,
  resources: readonly StoredResource[],
  forgotten: readonly StoredResource[],
): StoredResource {
  const { parent: project = "", inputs, outputs } = resource;
  const former = isStepOf("ComposeProject", resource) && ComposeRecord.read(inPlain(resource));
  if (!former || former.plan === "") return resource;
  const record = parseRecord(former.plan);
  const lost = lostSites(project, record, resources, forgotten);
  if (lost.length === 0) return resource;

  const services = Object.entries(record.services).filter(
    ([, { machine }]) => !lost.includes(machine),
  );
  const sites = record.sites?.filter(({ machine }) => !lost.includes(machine));
  const lostNotices = lost.map((site) =>
    site === undefined ? "kept:" : `kept on ${parseMachineId(site).host}:`,
  );
  const notices = former.keptData
    ?.split("\n")
    .filter((line) => !lostNotices.some((start) => line.startsWith(start)));
  const variables = {
    ...(revealed(inputs?.environment) as object),
    ...ComposeRecord.format({
      plan: JSON.stringify({ ...record, services: Object.fromEntries(services), sites }),
      keptData: notices?.join("\n"),
    }),
  };
  const environment = hasSecret(inputs?.environment) ? asSecret(variables) : variables;
  return { ...resource, inputs: { ...inputs, environment }, outputs: { ...outputs, environment } };
}

function lostSites(
  project: string,
  record: ProjectRecord,
  resources: readonly StoredResource[],
  forgotten: readonly StoredResource[],
): Site[] {
  const components = resources.filter(({ parent }) => parent === project).map(({ urn }) => urn);
  const own = resources.filter(({ parent = "" }) => components.includes(parent));
  const belongsTo = (site: Site, each: StoredResource): boolean => {
    if (site === undefined) return each.type.startsWith("docker:");
    if (each.type !== DOCKER_PROVIDER) return labelsOf(each)[MACHINE_LABEL] === site;
    return nameIn(each.urn) === `${nameIn(project)}-${parseMachineId(site).host}`;
  };
  const sites = new Set(Object.values(record.services).map(({ machine }) => machine));
  return [...sites].filter((site) => {
    const onSite = own.filter((each) => belongsTo(site, each));
    // A refused update may have registered the provider of the next machine, under the same name.
    const objects = onSite.filter(({ type }) => type !== DOCKER_PROVIDER);
    const isForgotten = (each: StoredResource): boolean => forgotten.includes(each);
    return onSite.some(isForgotten) && objects.every(isForgotten);
  });
}
