import { historyOf } from "../../../components/compose/plan/history.ts";
import { PROJECT_TYPE } from "../../../components/compose/plan/resourceNames.ts";
import type { StoredResource } from "../../../components/internal/state/resource.ts";
import { typeIn } from "../../../components/internal/util/urn.ts";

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
