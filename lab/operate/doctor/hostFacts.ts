import type { FactScript } from "../../../components/internal/index.ts";
import type { HostRequirements } from "../../../stacks/labs/describe.ts";
import { describedLab, LAB_NAMES } from "../../../stacks/labs/index.ts";
import { FACTS_SCRIPT } from "../../hosts/facts.ts";

const modulesAskedOf = ({ modules, without = {} }: HostRequirements) => [
  ...modules,
  ...Object.keys(without),
];

const MODULES = [
  ...new Set(LAB_NAMES.flatMap((lab) => modulesAskedOf(describedLab(lab).needs))),
].join(" ");

/**
 * The script that probes a host, its engine, and the kernel modules that any lab uses.
 * {@link readFacts} parses the output.
 */
export const HOST_FACTS: FactScript = {
  script: FACTS_SCRIPT,
  variables: { MODULES },
  call: "facts",
};

/** The script that probes a host and its kernel modules, without querying the Docker engine. */
export const SYSTEM_FACTS: FactScript = { ...HOST_FACTS, call: "system" };
