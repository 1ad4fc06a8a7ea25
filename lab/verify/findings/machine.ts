import {
  type Finding,
  markAsPlaced,
  problem,
  sh,
  skipped,
} from "../../../components/internal/index.ts";
import type { HostMachine } from "../../hosts/machines.ts";

const STATES: Readonly<Record<HostMachine["state"], string>> = {
  running: "is running",
  stopped: "is not running",
  unsupervised: "is not supervised",
  disconnected: "is cut off from its LAN",
  damaged: "is damaged",
  gone: "is gone",
};

export function machineTitle({ host, name, state, what }: HostMachine): string {
  const hostNote = name === host ? "" : `, which is ${host},`;
  const detail = what && `: ${what}`;
  return `the virtual machine ${name}${hostNote} ${STATES[state]}${detail}`;
}

/**
 * Returns the faults of a host's VM. A VM that has lost its supervisor process is still running and
 * can be inspected, so the finding has the level "problem". In any other faulty state the VM cannot
 * be inspected, so the finding has the level "skipped".
 */
export function machineFaults(machine: HostMachine, environment: string): Finding[] {
  if (machine.state === "running") return [];
  const finding = machine.state === "unsupervised" ? problem : skipped;
  return [
    finding("machine", machineTitle(machine), markAsPlaced(sh`npx lab recover ${environment}`)),
  ];
}
