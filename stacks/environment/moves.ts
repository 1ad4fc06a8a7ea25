import { serviceOf } from "../../components/compose/index.ts";
import { declareMove, onMachine, placeOfHost, recordedState } from "../../components/forLabs.ts";
import { type Place, PRACTICE_MACHINE } from "../../components/host/index.ts";
import { MACHINE_LABEL, nameIn, parentUrn } from "../../components/internal/index.ts";
import { applicationHistory } from "../settings/application.ts";
import { recordedLabels } from "../settings/lastOutputs.ts";
import { machineOf } from "../settings/placement.ts";
import type { Config } from "../settings/resolved.ts";
import { LOCAL } from "../values/fields.ts";
import { ownLabHost } from "./labHosts.ts";

/**
 * Tells the ledger which containers the settings move to another host. The components would tell
 * the same, but only after the update has prepared that host.
 */
export async function declareMoves(config: Config): Promise<void> {
  const state = await recordedState();
  // The ledger must know which hosts are gone.
  for (const host of config.hosts.filter(({ gone }) => gone)) await placeOf(config, host.name);
  const { record } = applicationHistory(state);
  const plannedHostOf = (resource: string): string | undefined => {
    if (resource === "hit-counter-redis" && config.labs.includes("counter"))
      return config.settings.counter.redisHost;
    const name = serviceOf(record, resource.replace(/^app-/, ""));
    const service = config.application?.services.find((each) => each.name === name);
    return service && (service.site.host ?? LOCAL);
  };
  for (const container of state.filter(({ type }) => type === "docker:index/container:Container")) {
    const name = plannedHostOf(nameIn(container.urn));
    if (name === undefined) continue;
    const machine = name === LOCAL ? undefined : machineOf(config, name);
    if (recordedLabels(container)[MACHINE_LABEL] === machine) continue;
    await declareMove(parentUrn(container.urn), await placeOf(config, name));
  }
}

async function placeOf({ hosts }: Config, name: string): Promise<Place> {
  if (name === LOCAL) return placeOfHost({ kind: "local" }, name);
  const own = hosts.find((each) => each.name === name);
  return own ? placeOfHost(ownLabHost(own).ssh, name) : onMachine(name, PRACTICE_MACHINE);
}
