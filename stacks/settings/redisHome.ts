import { MACHINE_LABEL, nameIn, type StoredResource } from "../../components/internal/index.ts";
import { LOCAL } from "../values/fields.ts";
import { recordedLabels } from "./lastOutputs.ts";
import { machineOf } from "./placement.ts";
import type { Config } from "./resolved.ts";

/**
 * Returns an error message if the settings would move the redis container of the lab `counter` to
 * another machine, leaving the redis volume behind.
 */
export function redisMoveProblem(
  config: Config,
  state: readonly StoredResource[],
): string | undefined {
  const volume = state.find(
    ({ type, urn }) => type === "docker:index/volume:Volume" && nameIn(urn) === "hit-counter-hits",
  );
  if (!volume || !config.labs.includes("counter")) return undefined;
  const was = recordedLabels(volume)[MACHINE_LABEL] ?? LOCAL;
  const { redisHost } = config.settings.counter;
  const now = redisHost === LOCAL ? LOCAL : machineOf(config, redisHost);
  if (was === now) return undefined;
  return (
    `counter: redis would move from ${was} to ${now} without its data. ` +
    "Keep redis on its current host with counter.host or counter.redisHost, " +
    "or move the hit count as described in docs/guides/own-hosts.md"
  );
}
