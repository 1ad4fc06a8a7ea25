import { objectName } from "../../../components/lib/util/identity.ts";
import type { Finding } from "../../hosts/finding.ts";
import { expectedMachines, machineNames, readMachines } from "../../hosts/machines.ts";
import { shellOn } from "../../hosts/overSsh.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { placed, type Shell, sh } from "../../hosts/shell.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { hostIn, type Inventory } from "../../network/inventory.ts";
import { slowest } from "../checks/probe.ts";
import { identityOf, markOf } from "../declared/ours.ts";
import { isWhollyOnHosts, type Outputs } from "../declared/outputs.ts";
import { machineFaults } from "./machine.ts";

export interface EnvironmentHost extends ObservedHost {
  /** Returns the faults of its virtual machine; undefined for any other host. */
  readonly machine?: () => Promise<Finding[]>;
}

/** An environment as recorded in its state, and the hosts that can be inspected. */
export interface EnvironmentContext extends Omit<Inventory, "declarations"> {
  readonly environment: string;
  readonly outputs: Outputs;
  readonly here: EnvironmentHost;
  /** This host first, unless nothing of the environment is on it. */
  readonly hosts: readonly EnvironmentHost[];
}

export function contextOf(environment: string, outputs: Outputs): EnvironmentContext {
  const all = hostSessions(outputs.hosts);
  const here = { name: "this host", on: undefined, session: all(undefined) };
  const machines = machineNames(outputs.topology);
  const machine = (host: string) => async () => {
    const seen = await readMachines(here.session);
    const owner = markOf(environment);
    const found = expectedMachines(machines, owner, seen)?.find((each) => each.host === host);
    return found ? machineFaults(found, environment) : [];
  };
  const hosts = Object.keys(outputs.hosts).map((on) => ({
    name: on,
    on,
    session: all(on),
    ...(machines.has(on) && { machine: machine(on) }),
  }));
  return {
    environment,
    outputs,
    here,
    hosts: isWhollyOnHosts(outputs) ? hosts : [here, ...hosts],
    slowness: slowest(outputs.hosts),
    sshTo: (on) => {
      const access = on === undefined ? undefined : outputs.hosts[on];
      return access && { shell: shellOn(access), port: access.port };
    },
  };
}

/** Returns the host of that name; this host if there is none. */
export const environmentHost = (
  context: EnvironmentContext,
  on: string | undefined,
): EnvironmentHost => hostIn(context, on);

/**
 * The names that an object named by the user may have. The environment's own is first: `practice`
 * may have the bare one.
 */
export const namesOf = ({ environment }: EnvironmentContext, base: string): string[] => [
  ...new Set([objectName(identityOf(environment), base), base]),
];

/** Returns the command that makes Pulumi restore everything to what the program declares. */
export const upAgain = ({ environment }: EnvironmentContext): Shell =>
  placed(sh`npx pulumi up -s ${environment} --refresh`);
