import * as z from "zod";
import { nameIn } from "../../components/lib/util/urn.ts";
import { LOCAL } from "./fields.ts";
import type { ExistingResource } from "./lastOutputs.ts";
import { MACHINE_LABEL, machineOf } from "./placement.ts";
import type { Config } from "./resolved.ts";

const Labels = z.array(z.object({ label: z.string(), value: z.string() })).nullish();

/** An error message if the settings would move redis away from its volume. */
export function redisMoveProblem(
  config: Config,
  state: readonly ExistingResource[],
): string | undefined {
  const volume = state.find(
    ({ type, urn }) => type === "docker:index/volume:Volume" && nameIn(urn) === "hit-counter-hits",
  );
  if (!volume || !config.labs.includes("counter")) return undefined;
  const was =
    Labels.parse(volume.outputs?.labels)?.find(({ label }) => label === MACHINE_LABEL)?.value ??
    LOCAL;
  const { redisHost } = config.settings.counter;
  const now = redisHost === LOCAL ? LOCAL : machineOf(config, redisHost);
  if (was === now) return undefined;
  return (
    `counter: redis would move from ${was} to ${now} without its data. Keep it there with counter.host or counter.redisHost, ` +
    "or take the count along as in docs/guides/own-hosts.md"
  );
}
