import { ownerOf } from "../../components/lib/identity.ts";
import type { Config } from "../../stacks/settings/config.ts";
import type { FactScript, Facts } from "../observe/facts.ts";
import { type Finding, ok } from "../observe/finding.ts";

/** A host that the doctor has inspected; it has no facts if the login failed. */
interface InspectedHost {
  readonly host: { readonly name: string };
  readonly facts?: Facts;
}

/** Finds out whether the next `up` installs or repairs the engine of a host. */
export const installationFacts = ({ identity }: Config): FactScript => ({
  script: new URL("installation.sh", import.meta.url),
  variables: { OWNER: ownerOf(identity) },
  call: "installation",
});

/** True if this environment installed the host's engine, and a part is missing that the next `up` installs again. */
export const isRepairPending = (facts: Facts): boolean => facts.get("installation") === "repair";

/** Replaces the notes about an unknown path MTU from hosts that get ping with their engine: the user has nothing to do there. */
export function allowForPendingPing(findings: readonly Finding[], looked: readonly InspectedHost[]): Finding[] {
  const pending = looked.filter(({ facts }) => facts?.all("installation.program").includes("ping"));
  return findings.map((finding) => {
    const { id, level, on } = finding;
    const needsPing = id === "mtu" && level === "skipped" && pending.some(({ host }) => host.name === on);
    return needsPing ? { ...ok(id, "the path MTU can be measured once up has installed ping"), on } : finding;
  });
}
