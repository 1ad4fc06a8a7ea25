import { ownerOf } from "../../../components/lib/util/identity.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import type { FactScript, Facts } from "../../hosts/facts.ts";

/** Finds out whether the next `up` installs or repairs the engine of a host. */
export const installationFacts = ({ identity }: Config): FactScript => ({
  script: new URL("installation.sh", import.meta.url),
  variables: { OWNER: ownerOf(identity) },
  call: "installation",
});

/**
 * True if this environment installed the host's engine, and a part is missing that the next `up`
 * installs again.
 */
export const isRepairPending = (facts: Facts): boolean => facts.get("installation") === "repair";
