import {
  isStepOf,
  nameIn,
  type StoredResource,
  scriptRunOf,
} from "../../components/internal/index.ts";
import type { Config } from "./resolved.ts";

/** The major version of Docker in Debian 12. */
const DEBIAN_12_ENGINE = 20;

/**
 * Returns an error message if the settings would start an older Docker version on a practice node
 * whose volume has data from a newer version. Returns undefined otherwise.
 */
export function downgradeProblem(
  { hosts, nodes }: Config,
  state: readonly StoredResource[],
): string | undefined {
  if (hosts.length > 0 || nodes.lab !== "swarm" || nodes.image !== "node") return undefined;
  // Read each practice node's Docker version from the stdout of the Pulumi command that waits for
  // the node to start. That output stays in the Pulumi state after a refresh, even if the node's
  // container no longer exists.
  const nodeScripts = state.filter((each) => isStepOf("PracticeNode", each)).map(scriptRunOf);
  for (const { urn, output = "" } of nodeScripts) {
    const [version, major] = /^(\d+)\.\d+/.exec(output) ?? [];
    if (version === undefined || Number(major) <= DEBIAN_12_ENGINE) continue;
    return (
      `swarm.debian: 12 would start Docker 20.10 on the data of Docker ${version} on ${nameIn(urn)}. ` +
      "Set swarm.debian back to 13, or discard the data first: npx pulumi destroy"
    );
  }
  return undefined;
}
