import { unframed } from "../../components/host-script/frame.ts";
import { nameIn } from "../../components/lib/util/urn.ts";
import type { ExistingResource } from "./lastOutputs.ts";
import type { Config } from "./resolved.ts";

/** The major version of Docker in Debian 12. */
const DEBIAN_12_ENGINE = 20;

/**
 * An error message if the settings would start an older Docker on the volume of a practice node;
 * undefined otherwise.
 */
export function downgradeProblem(
  { hosts, nodes }: Config,
  state: readonly ExistingResource[],
): string | undefined {
  if (hosts.length > 0 || nodes.lab !== "swarm" || nodes.image !== "node") return undefined;
  // The script that waits for a node prints its engine's version. A refresh keeps it even if the
  // container is gone.
  for (const { urn, outputs } of state.filter(({ urn }) =>
    urn.includes(":PracticeNode$command:local:Command::"),
  )) {
    const [version, major] = /^(\d+)\.\d+/.exec(unframed(String(outputs?.stdout)) ?? "") ?? [];
    if (version === undefined || Number(major) <= DEBIAN_12_ENGINE) continue;
    return (
      `swarm.debian: 12 would start Docker 20.10 on the data of Docker ${version} on ${nameIn(urn)}. ` +
      "Set it back to 13, or discard the data first: npx pulumi destroy"
    );
  }
  return undefined;
}
