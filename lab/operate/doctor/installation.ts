import { type FactScript, type Facts, ownerOf } from "../../../components/internal/index.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";

/** Returns a script that reports whether the next `up` will install or repair a host's engine. */
export const installationFacts = ({ identity }: Config): FactScript => ({
  script: new URL("installation.sh", import.meta.url),
  variables: { OWNER: ownerOf(identity) },
  call: "installation",
});

/**
 * True if this environment installed the host's engine, but part of the installation is missing.
 * The next `up` will reinstall the missing part.
 */
export const isRepairPending = (facts: Facts): boolean => facts.get("installation") === "repair";
