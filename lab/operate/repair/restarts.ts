import type { Finding } from "../../../components/internal/index.ts";
import {
  engineRestartAdvice,
  engineSettingsByHost,
  engineSettingsOf,
  gossipProblems,
  hasLiveRestore,
} from "../../hosts/engineSettings.ts";
import { formatMissingRules, missingRulesOfEngine } from "../../hosts/firewall/needed.ts";
import { firewallOf } from "../../hosts/firewall/read.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { step } from "../../recovery/step.ts";
import { environmentOf } from "../../verify/declared/ours.ts";
import { hostNodeOf, type Outputs, usesOnlyRemoteHosts } from "../../verify/declared/outputs.ts";

/**
 * The time limit for `systemctl restart docker`, which includes stopping the engine's containers.
 */
const RESTART_MS = 180_000;

/**
 * Returns steps that restart each engine that has lost its firewall rules or may have broken
 * overlay gossip. If a restart would stop containers that the environment does not own, the restart
 * is left to the user.
 */
export async function restartSteps(
  environment: string,
  { hosts, topology }: Outputs,
): Promise<Finding[]> {
  const all = hostSessions(hosts);
  const names = Object.keys(hosts);
  const engines = await engineSettingsByHost(names.map((name) => ({ name, session: all(name) })));
  const gossipProblemsByHost = gossipProblems(engines);
  const local = usesOnlyRemoteHosts({ hosts, topology }) ? [] : [undefined];
  const perEngine = [...local, ...names].map(async (on): Promise<Finding[]> => {
    const session = all(on);
    const settings = on === undefined ? await engineSettingsOf(session) : engines.get(on);
    const firewall = await firewallOf(session);
    if (!settings) return [];
    const lost = firewall ? missingRulesOfEngine(firewall, settings) : [];
    const gossipProblem = on === undefined ? undefined : gossipProblemsByHost.get(on)?.[0];
    if (lost.length === 0 && gossipProblem === undefined) return [];
    const running = [...(await session.containers()).values()].filter((each) => each.running);
    // The environment owns everything on a practice node that runs in a container.
    const isOurs =
      on === undefined
        ? running.every((each) => environmentOf(each) === environment)
        : hostNodeOf(topology, on)?.in !== undefined;
    const { fix, caution } = engineRestartAdvice(settings);
    const id = lost.length > 0 ? "engine-rules" : "engine-gossip";
    const what =
      lost.length > 0
        ? `the engine of ${on ?? "this host"} has lost firewall rules, which it ` +
          `writes when it starts: ${formatMissingRules(lost)}`
        : (gossipProblem ?? "");
    if (settings.isUnit && (isOurs || hasLiveRestore(settings))) {
      const repair = async () =>
        void (await session.run(["systemctl", "restart", "docker"], RESTART_MS));
      return [step({ id, what, fix: `restarts the engine: ${fix}`, caution, repair })];
    }
    // Ask the user to restart the Docker engine only if its firewall rules are lost. A suspected
    // problem with the overlay network's gossip may be harmless, so it does not justify stopping
    // other people's containers.
    return lost.length > 0 ? [step({ id, what, fix: String(fix), caution })] : [];
  });
  return (await Promise.all(perEngine)).flat();
}
