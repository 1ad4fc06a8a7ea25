import { historyOf, PROJECT_TYPE } from "../../../components/compose/index.ts";
import { type StoredResource, typeIn } from "../../../components/internal/index.ts";

/** Returns the lines that name the data of Compose projects that a destroy keeps. */
export function keptDataOf(state: readonly StoredResource[]): string[] {
  const urnsOf = (type: string): string[] =>
    state.map(({ urn }) => urn).filter((urn) => typeIn(urn) === type);
  const hasPracticeNodes = urnsOf("dockernet:index:PracticeNode").length > 0;
  return urnsOf(PROJECT_TYPE).flatMap((project) => {
    const { keptData = [], record, containers } = historyOf([project], state);
    const services = Object.values(record?.services ?? {});
    // A destroy deletes practice nodes with their data.
    if (hasPracticeNodes && services.some(({ host }) => host !== undefined)) return [];
    const anonymous = [...containers].flatMap(([container, { anonymousVolumes }]) =>
      anonymousVolumes.map(({ source }) => `kept: the anonymous volume ${source} of ${container}`),
    );
    return [...new Set([...keptData, ...anonymous])];
  });
}
