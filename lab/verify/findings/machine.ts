import { type Finding, problem, skipped } from "../../hosts/finding.ts";
import type { HostMachine } from "../../hosts/machines.ts";
import { placed, sh } from "../../hosts/shell.ts";

const STATES: Readonly<Record<HostMachine["state"], string>> = {
  running: "is running",
  stopped: "is not running",
  unsupervised: "is not supervised",
  disconnected: "is cut off from its LAN",
  damaged: "is damaged",
  gone: "is gone",
};

export const machineTitle = ({ host, name, state, what }: HostMachine): string =>
  `the virtual machine ${name}${name === host ? "" : `, which is ${host},`} ${STATES[state]}${what && `: ${what}`}`;

/** What is wrong with a host's virtual machine. An unsupervised one still runs, until it exits. */
export function machineFaults(machine: HostMachine, environment: string): Finding[] {
  if (machine.state === "running") return [];
  const found = machine.state === "unsupervised" ? problem : skipped;
  return [found("machine", machineTitle(machine), placed(sh`npx lab recover ${environment}`))];
}
