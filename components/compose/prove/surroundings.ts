import { type Engine, engineOf } from "../../host/engine/engine.ts";
import { sshDestinationsOf } from "../../host/engine/engineShell.ts";
import { type ExplainCommand, explainCommandOn } from "../../reachability/violations.ts";
import type { ConnectedPlan, ProjectContext } from "../connect/types.ts";

/** The project that is being probed. */
export interface Surroundings {
  readonly context: ProjectContext;
  readonly connected: ConnectedPlan;
}

export const engineOn = (
  { context, connected }: Surroundings,
  host: string | undefined,
): Promise<Engine | undefined> =>
  engineOf(context.component, connected.connectionTo(host).options.provider);

/** Names all hosts of the project. `host` comes first, and so is what the sender `host` means. */
export async function explainCommandFrom(
  surroundings: Surroundings,
  host: string | undefined,
): Promise<ExplainCommand> {
  const hosts = [host, ...surroundings.connected.plan.sites.map((site) => site.host)];
  const engines = await Promise.all(hosts.map((each) => engineOn(surroundings, each)));
  return explainCommandOn(sshDestinationsOf(engines.flatMap((engine) => engine?.shell ?? [])));
}
