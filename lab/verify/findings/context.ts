import {
  type Finding,
  markAsPlaced,
  objectName,
  type Shell,
  sh,
} from "../../../components/internal/index.ts";
import { machineNames, machinesOf } from "../../hosts/machines.ts";
import { shellOn } from "../../hosts/overSsh.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { hostIn, type Inventory } from "../../network/inventory.ts";
import { maxHostSlowness } from "../checks/probe.ts";
import { environmentOwnerMark, identityOf } from "../declared/ours.ts";
import { type Outputs, usesOnlyRemoteHosts } from "../declared/outputs.ts";
import { machineFaults } from "./machine.ts";

export interface EnvironmentHost extends ObservedHost {
  /** Returns the faults of the host's VM. Set only if the environment runs the host as a VM. */
  readonly machine?: () => Promise<Finding[]>;
}

/** An environment's recorded stack outputs, together with sessions for inspecting its hosts. */
export interface EnvironmentContext extends Omit<Inventory, "declarations"> {
  readonly environment: string;
  readonly outputs: Outputs;
  readonly here: EnvironmentHost;
  /**
   * The environment's hosts. The workstation comes first, but is omitted if the environment has no
   * objects on the workstation.
   */
  readonly hosts: readonly EnvironmentHost[];
}

export function contextOf(environment: string, outputs: Outputs): EnvironmentContext {
  const sessions = hostSessions(outputs.hosts);
  const here = { name: "this host", on: undefined, session: sessions(undefined) };
  const machines = machineNames(outputs.topology);
  const machine = (host: string) => async () => {
    const all = await machinesOf(here.session, environmentOwnerMark(environment), machines);
    const found = all.find((each) => each.host === host);
    return found ? machineFaults(found, environment) : [];
  };
  const hosts = Object.keys(outputs.hosts).map((on) => ({
    name: on,
    on,
    session: sessions(on),
    ...(machines.has(on) && { machine: machine(on) }),
  }));
  return {
    environment,
    outputs,
    here,
    hosts: usesOnlyRemoteHosts(outputs) ? hosts : [here, ...hosts],
    slowness: maxHostSlowness(outputs.hosts),
    sshTo: (on) => {
      const access = on === undefined ? undefined : outputs.hosts[on];
      return access && { shell: shellOn(access), port: access.port };
    },
  };
}

/** Returns the environment's host named `on`, or the workstation if no host has that name. */
export const environmentHost = (
  context: EnvironmentContext,
  on: string | undefined,
): EnvironmentHost => hostIn(context, on);

/**
 * Returns the real names that an object name typed by the user may stand for. The
 * environment-specific name comes first, because the name as typed may belong to an object of the
 * `practice` environment.
 */
export const candidateObjectNames = (
  { environment }: EnvironmentContext,
  base: string,
): string[] => [...new Set([objectName(identityOf(environment), base), base])];

export const upWithRefreshCommand = ({ environment }: EnvironmentContext): Shell =>
  markAsPlaced(sh`npx pulumi up -s ${environment} --refresh`);
