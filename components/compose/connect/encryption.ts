import type { SshHost } from "../../host/machines/host.ts";
import { compareEngines, lacksEsp } from "../../swarm/network/encryption.ts";
import type { PlannedNetwork } from "../plan/types.ts";

/**
 * Returns the reasons why encrypted overlays would carry no packets, and separately the hosts that
 * did not answer. `SwarmNetwork` checks the hosts too, but only after the former overlay has lost
 * its services.
 */
export async function encryptionProblems(
  overlays: readonly PlannedNetwork[],
  hosts: readonly [name: string, host: SshHost][],
): Promise<{ readonly problems: string[]; readonly unanswered: string[] }> {
  const problems: string[] = [];
  const unanswered: string[] = [];
  const compare = async (overlay: PlannedNetwork) => ({
    overlay,
    engines: await compareEngines(hosts.filter(([name]) => overlay.hosts.includes(name))),
  });
  const [kernels, comparisons] = await Promise.all([
    Promise.all(hosts.map(async ([name, host]) => ({ name, answer: await lacksEsp(host) }))),
    Promise.all(overlays.map(compare)),
  ]);
  for (const { name, answer } of kernels) {
    if (answer instanceof Error)
      unanswered.push(`hosts.${name}: cannot check the kernel for ESP: ${answer.message}`);
    if (answer !== true) continue;
    problems.push(
      `hosts.${name}: the kernel has no ESP (esp4), or modprobe.d disables that module. ` +
        "An encrypted overlay needs ESP: provide the module, or remove driver_opts.encrypted",
    );
  }
  for (const { overlay, engines } of comparisons) {
    if (engines.problem) problems.push(`network ${overlay.name}: ${engines.problem}`);
    unanswered.push(...engines.unanswered);
  }
  return { problems, unanswered };
}
